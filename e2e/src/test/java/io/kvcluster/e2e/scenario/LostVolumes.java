package io.kvcluster.e2e.scenario;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Deletes PVCs and their data, so that the pods restart on empty volumes. */
public final class LostVolumes {
    private LostVolumes() {}

    /**
     * Deletes all victims together and waits until their new containers run. The PVCs are deleted first, or the
     * StatefulSet would reuse them.
     */
    public static void lose(Cluster cluster, List<String> victims) {
        Target target = cluster.target();
        Map<String, String> uids = victims.stream()
                .collect(Collectors.toMap(
                        pod -> pod,
                        pod -> cluster.pod(pod).orElseThrow().getMetadata().getUid()));
        victims.forEach(cluster::deleteClaimOf);
        victims.forEach(pod -> target.client()
                .pods()
                .inNamespace(target.namespace())
                .withName(pod)
                .withGracePeriod(1)
                .delete());
        await("recreated pods " + victims)
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(20))
                .until(() -> victims.stream()
                        .allMatch(name -> cluster.pod(name)
                                .filter(pod -> !pod.getMetadata().getUid().equals(uids.get(name)) && runs(pod))
                                .isPresent()));
    }

    private static boolean runs(Pod pod) {
        return pod.getStatus() != null
                && pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(container -> container.getState() != null
                                && container.getState().getRunning() != null);
    }
}
