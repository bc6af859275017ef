package io.kvcluster.e2e.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Changes the node image of a cluster with three members. */
public final class Rollout {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    private Rollout() {}

    public static void setImage(Cluster cluster, String image) {
        cluster.patchSpec(Serialization.asJson(Map.of("image", image)));
        awaitImage(cluster, image);
    }

    public static void awaitImage(Cluster cluster, String image) {
        cluster.awaitStatus("running " + image, LIMIT, _ -> {
            List<Pod> pods = cluster.pods();
            return pods.size() == 3
                    && pods.stream()
                            .allMatch(pod -> Cluster.isReady(pod)
                                    && pod.getSpec()
                                            .getContainers()
                                            .getFirst()
                                            .getImage()
                                            .equals(image));
        });
        cluster.awaitSettled();
    }
}
