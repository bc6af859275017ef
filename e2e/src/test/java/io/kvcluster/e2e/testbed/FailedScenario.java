package io.kvcluster.e2e.testbed;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Keeps the evidence of a failed scenario. Its clusters are deleted, because they would disturb the later scenarios. */
public final class FailedScenario {
    /** The logs that the running scenario has kept, by pod name. */
    private static final Map<String, String> LOGS = new ConcurrentHashMap<>();

    private FailedScenario() {}

    /** Call before a cluster is deleted. A scenario may delete it while its failure propagates. */
    public static void keepLogs(Target target, List<Pod> pods) {
        pods.forEach(pod -> LOGS.put(pod.getMetadata().getName(), log(target, pod)));
    }

    static void forgetLogs() {
        LOGS.clear();
    }

    private static String log(Target target, Pod pod) {
        try {
            return target.log(pod.getMetadata().getName(), false).orElse("the pod is gone");
        } catch (KubernetesClientException e) {
            return "cannot read the log: " + e.getMessage();
        }
    }

    static void saveAndDeleteClusters(Target target, String scenario) {
        Path directory = Path.of("target", "failures", scenario);
        var clusters = target.client().resources(KvCluster.class).inNamespace(target.namespace());
        var pods = target.client().pods().inNamespace(target.namespace());
        var events = target.client().v1().events().inNamespace(target.namespace());
        save(directory.resolve("clusters.yaml"), () -> Serialization.asYaml(clusters.list()));
        save(directory.resolve("pods.yaml"), () -> Serialization.asYaml(pods.list()));
        save(directory.resolve("events.yaml"), () -> Serialization.asYaml(events.list()));
        keepLogs(target, pods.list().getItems());
        LOGS.forEach((pod, log) -> save(directory.resolve(pod + ".log"), () -> log));
        System.out.println("e2e failed: the objects and logs are in e2e/" + directory);
        if (Settings.text("keep").map(Boolean::parseBoolean).orElse(false)) {
            return;
        }
        clusters.resources().forEach(cluster -> cluster.delete());
        await("the clusters of the failed scenario are gone")
                .atMost(target.patience())
                .until(() -> clusters.list().getItems().isEmpty()
                        && pods.withLabel("kvcluster.io/cluster")
                                .list()
                                .getItems()
                                .isEmpty());
    }

    private static void save(Path file, Supplier<String> content) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, content.get());
        } catch (IOException | KubernetesClientException e) {
            System.out.println("e2e cannot save " + file + ": " + e.getMessage());
        }
    }
}
