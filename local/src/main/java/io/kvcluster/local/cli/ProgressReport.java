package io.kvcluster.local.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.local.ClusterName;
import io.kvcluster.local.ClusterPorts;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalException;
import io.kvcluster.local.kubelet.RunningPod;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;

/** Prints startup progress while waiting for a KvCluster to become available. */
final class ProgressReport {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(5);
    /** The reasons of the Available condition during a normal start. A new cluster has no condition. */
    private static final Set<String> STARTING = Set.of("", "NoRing", "Starting");

    private final LocalCluster cluster;
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private String lastLine = "";

    ProgressReport(LocalCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.out = out;
    }

    void print(String line) {
        if (!line.equals(lastLine)) {
            out.printf("%5.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
            lastLine = line;
        }
    }

    /**
     * Waits until the Available condition is true and all pods are ready. The condition alone is not enough: after a
     * restart it still describes the previous run while the pods are starting. A warm-up has its own time limit, so the
     * timeout does not end it.
     *
     * @throws LocalException if the cluster is not available within the timeout; the message includes the last progress
     *     line
     */
    void awaitAvailable(ClusterName name, Duration timeout, ClusterPorts ports) throws InterruptedException {
        ResourceKind kind = cluster.kvClusterKind();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            ports.refresh();
            ObjectNode found = cluster.resources().get(kind, name.namespace(), name.name());
            JsonNode available = condition(found, "Available");
            boolean isAvailable = Json.text(available, "status").equals("True");
            long wanted = Json.at(found, "spec", "replicas").asInt();
            long ready = countPods(name, RunningPod::ready);
            long warming = countPods(name, RunningPod::warmingUp);
            String state = name.name() + ": " + ready + " of " + wanted + " pods ready, ring epoch "
                    + Json.at(found, "status", "ring", "epoch").asInt(0);
            if (Json.at(found, "spec", "stopped").asBoolean()) {
                print(name.name() + ": stopped by spec.stopped");
                return;
            }
            long reportedReady = Json.at(found, "status", "readyReplicas").asInt();
            if (isAvailable && Math.min(ready, reportedReady) >= wanted) {
                ports.refresh();
                print(name.name() + ": available");
                awaitSettled(name);
                return;
            }
            boolean onlyWarmsUp = warming > 0
                    && ready + warming >= wanted
                    && (isAvailable || Json.text(available, "reason").equals("WarmingUp"));
            String reason = isAvailable ? "" : Json.text(available, "message");
            if (ready + warming < wanted && (isAvailable || STARTING.contains(Json.text(available, "reason")))) {
                reason = "pods are starting";
            }
            if (onlyWarmsUp) {
                reason = "requests are served, nodes warm up"
                        + ports.portsOf(name)
                                .map(pair -> " (HTTP port " + pair.http() + ")")
                                .orElse("");
            }
            print(state + (reason.isEmpty() ? "" : "; " + reason));
            if (!onlyWarmsUp && System.nanoTime() > deadlineNanos) {
                if (isAvailable && ready > 0) {
                    return; // Available but degraded; the last progress line shows the number of ready pods.
                }
                throw new LocalException("the cluster is not available after " + timeout.toSeconds() + " s: " + lastLine
                        + ". See the pod logs in " + cluster.kubeconfig().resolveSibling("logs")
                        + ", or allow more time with --wait SECONDS.");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** The status of the last member lags behind its pod, which would make a normal start look degraded. */
    private void awaitSettled(ClusterName name) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            ObjectNode found = cluster.resources().get(cluster.kvClusterKind(), name.namespace(), name.name());
            if (!Json.text(condition(found, "Degraded"), "status").equals("True")) {
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private long countPods(ClusterName name, Predicate<RunningPod> state) {
        LabelSelector selector = LabelSelector.parse("kvcluster.io/cluster=" + name.name());
        return cluster.pods().stream()
                .filter(state)
                .filter(pod -> pod.namespace().equals(name.namespace()) && selector.test(pod.pod()))
                .count();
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
