package io.kvcluster.e2e.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The results of the recovery checks, as a Markdown table with one row for the main run and one for each drill. */
final class RecoveryReport {
    static final String NOT_CHECKED = "not checked";

    private RecoveryReport() {}

    static String table(ChaosRun run) {
        List<String> rows = new ArrayList<>(List.of(
                "| cluster | fault | nodes | keys | result | seconds | writes lost, as allowed |",
                "|---|---|---|---|---|---|---|",
                run.recovery()
                        .map(recovery -> row("main run", "all of the above", "", recovery))
                        .orElse(notChecked("main run", "all of the above"))));
        for (DrillCluster cluster : DrillCluster.values()) {
            List<Drill.Result> results = run.drills().stream()
                    .filter(result -> result.cluster() == cluster)
                    .toList();
            if (results.isEmpty()) {
                rows.add(notChecked(cluster.label(), "all drills"));
                continue;
            }
            for (Drill drill : Drill.of(cluster)) {
                rows.add(results.stream()
                        .filter(result -> result.drill() == drill)
                        .map(RecoveryReport::row)
                        .findFirst()
                        .orElse(notChecked(cluster.label(), drill.label())));
            }
        }
        return String.join("\n", rows);
    }

    static String row(Drill.Result result) {
        String nodes = result.victims().size() + " of " + result.cluster().replicas();
        return row(result.cluster().label(), result.drill().label(), nodes, result.recovery());
    }

    private static String row(String cluster, String fault, String nodes, RecoveryCheck.Result recovery) {
        String success = recovery.forced() ? "recovered after a forced recovery" : "recovered";
        return String.format(
                Locale.ROOT,
                "| %s | %s | %s | %d | %s | %.1f | %d |",
                cluster,
                fault,
                nodes,
                recovery.keys(),
                recovery.violations().isEmpty() ? success : "FAILED",
                recovery.took().toMillis() / 1e3,
                recovery.lostWrites());
    }

    private static String notChecked(String cluster, String fault) {
        return "| %s | %s | | | %s | | |".formatted(cluster, fault, NOT_CHECKED);
    }
}
