package io.kvcluster.e2e.chaos;

import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Runs every {@link Drill} on each selected {@link DrillCluster}, one cluster at a time. */
final class RecoveryDrills {
    private RecoveryDrills() {}

    /** The clusters that {@code e2e.chaos.drills} names. The default is all of them, on a target that can inject disk faults. */
    static List<DrillCluster> selected(Target target) {
        String names = Settings.text("chaos.drills").orElse(target.diskFaults().isPresent() ? "all" : "none");
        if (names.equals("none")) {
            return List.of();
        }
        if (target.diskFaults().isEmpty()) {
            throw new IllegalArgumentException("e2e.chaos.drills is \"" + names + "\", but must be none: target "
                    + target.name() + " cannot inject disk faults");
        }
        return names.equals("all")
                ? List.of(DrillCluster.values())
                : Arrays.stream(names.split(",")).map(RecoveryDrills::named).toList();
    }

    private static DrillCluster named(String name) {
        return Arrays.stream(DrillCluster.values())
                .filter(cluster -> cluster.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("e2e.chaos.drills contains \"" + name
                        + "\", but must be all, none or a list of " + Arrays.toString(DrillCluster.values())));
    }

    /** After a violation, the remaining drills of that cluster do not run and have no result. */
    static List<Drill.Result> run(Target target, List<DrillCluster> clusters, long seed) {
        List<Drill.Result> results = new ArrayList<>();
        for (DrillCluster kind : clusters) {
            Cluster cluster = new Cluster(target, kind.clusterName());
            cluster.apply(kind.spec(target));
            cluster.awaitSettled();
            // The first values of Random are nearly the same for consecutive seeds.
            Random random = Random.from(new SplittableRandom(seed * DrillCluster.values().length + kind.ordinal()));
            try (KvClient client = cluster.connect()) {
                DrillFaults faults = new DrillFaults(kind, cluster, client, random);
                for (Drill drill : Drill.of(kind)) {
                    Drill.Result result = faults.run(drill);
                    results.add(result);
                    System.out.println("drill " + RecoveryReport.row(result));
                    if (!result.violations().isEmpty()) {
                        result.violations().forEach(violation -> System.out.println("PROBLEM " + violation));
                        break;
                    }
                }
            }
            cluster.delete();
        }
        return results;
    }
}
