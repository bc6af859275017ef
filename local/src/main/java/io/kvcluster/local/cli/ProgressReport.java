package io.kvcluster.local.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalException;
import java.io.PrintWriter;
import java.time.Duration;

/** Prints startup progress while waiting for a KvCluster to become available. */
final class ProgressReport {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    private final LocalCluster cluster;
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private String last = "";

    ProgressReport(LocalCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.out = out;
    }

    void say(String line) {
        if (!line.equals(last)) {
            out.printf("%5.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
            last = line;
        }
    }

    /**
     * Waits until the Available condition is true and all pods are ready. The condition alone is not enough: after a
     * restart it still describes the previous run while the pods are starting.
     *
     * @throws LocalException if the cluster is not available within the timeout; the message includes the last progress
     *     line
     */
    void untilAvailable(ExampleFile.ClusterName name, Duration limit) throws InterruptedException {
        ResourceKind kind = kind(cluster);
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            ObjectNode found = cluster.resources().get(kind, name.namespace(), name.name());
            JsonNode available = condition(found, "Available");
            boolean is = Json.text(available, "status").equals("True");
            long wanted = Json.at(found, "spec", "replicas").asInt();
            long ready = ready(name);
            String state = name.name() + ": " + ready + " of " + wanted + " pods ready, ring epoch "
                    + Json.at(found, "status", "ring", "epoch").asInt(0);
            if (is && ready >= wanted) {
                say(name.name() + ": available");
                return;
            }
            String reason = is ? "" : Json.text(available, "message");
            say(state + (reason.isEmpty() ? "" : "; " + reason));
            if (System.nanoTime() > end) {
                if (is && ready > 0) {
                    return; // Available but degraded; the last progress line shows the number of ready pods.
                }
                throw new LocalException("the cluster is not available after " + limit.toSeconds() + " s: " + last
                        + ". See the pod logs in " + cluster.kubeconfig().resolveSibling("logs")
                        + ", or allow more time with --wait SECONDS.");
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    private long ready(ExampleFile.ClusterName name) {
        LabelSelector ours = LabelSelector.parse("kvcluster.io/cluster=" + name.name());
        return cluster.pods().stream()
                .filter(pod -> pod.ready() && pod.namespace().equals(name.namespace()) && ours.test(pod.pod()))
                .count();
    }

    static ResourceKind kind(LocalCluster cluster) {
        return cluster.resources()
                .catalog()
                .all()
                .filter(kind -> kind.kind().equals("KvCluster"))
                .findFirst()
                .orElseThrow();
    }

    private static JsonNode condition(ObjectNode object, String type) {
        for (JsonNode condition : Json.at(object, "status", "conditions")) {
            if (Json.text(condition, "type").equals(type)) {
                return condition;
            }
        }
        return Json.object();
    }
}
