package io.kvcluster.e2e.overload;

import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.scenario.LostVolumes;
import io.kvcluster.e2e.scenario.Replacement;
import java.util.List;

/** Keeps one member healing, by deleting the volume of the next member whenever the previous one has been replaced. */
final class Healing {
    private final Cluster cluster;
    private int losses;
    private String pod = "";
    private String lostStore = "";

    Healing(Cluster cluster) {
        this.cluster = cluster;
    }

    boolean isComplete() {
        return losses == 0
                || cluster.status()
                        .filter(status -> Replacement.isReplacedInPod(status, pod, lostStore))
                        .isPresent();
    }

    /** Returns once the new store has joined the ring. */
    void ensureStarted() {
        if (isComplete()) {
            List<String> pods = cluster.podNames();
            pod = pods.reversed().get(losses++ % pods.size());
            lostStore = cluster.storeOf(pod);
            LostVolumes.lose(cluster, List.of(pod));
            await("the new store of " + pod + " joins")
                    .atMost(cluster.target().patience())
                    .until(() -> {
                        if (cluster.isReplacementLimited(pod)) {
                            cluster.confirmReplacement(lostStore);
                        }
                        return cluster.ring().orElseThrow().members().stream()
                                .anyMatch(member -> member.getName().equals(pod)
                                        && !member.getStoreId().equals(lostStore));
                    });
        }
    }

    String describe() {
        return pod + (isComplete() ? " has healed" : " is healing");
    }
}
