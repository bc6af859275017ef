package io.kvcluster.local;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.http.ApiAccess;
import io.kvcluster.kubeapi.http.ApiServer;
import io.kvcluster.kubeapi.http.PodLogs;
import io.kvcluster.kubeapi.http.RequestAuditor;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.kubeapi.store.ObjectStore;
import io.kvcluster.kubeapi.store.Watch;
import io.kvcluster.local.controllers.Controllers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Simulates clusters without storage processes, for testing and measuring the operator. It runs an API server that
 * counts requests, the controllers and a fake kubelet. Each pod immediately becomes ready and gets an address that
 * {@link FakeNodes} serves.
 */
final class FakeFleet implements AutoCloseable {
    static final int PODS = 3;
    private static final WriteOptions OPTIONS = WriteOptions.forManager("fleet");

    final FakeNodes nodes;
    private final Map<String, AtomicLong> requests = new ConcurrentHashMap<>();
    private final ObjectStore store;
    private final Resources resources;
    private final ApiServer server;
    private final Controllers controllers;
    private final Thread kubelet;
    private volatile boolean stopping;

    /** @param capacity maximum number of clusters */
    FakeFleet(Path folder, int capacity) throws IOException {
        Clock clock = Clock.systemUTC();
        store = ObjectStore.open(folder.resolve("objects.journal"));
        resources = new Resources(store, clock, RandomGenerator.getDefault());
        server = ApiServer.start(resources, PodLogs.NONE, clock, 0, ApiAccess.OPEN, this::count);
        Bootstrap.run(resources, List.of("zone-a"), clock.instant());
        controllers = Controllers.start(resources, folder.resolve("volumes"), clock);
        nodes = new FakeNodes(PODS * capacity);
        kubelet = Thread.ofPlatform().name("fake-kubelet").daemon().start(this::runPods);
    }

    String url() {
        return server.url();
    }

    /** Serves the same objects on another port, so that one client's requests can be audited separately. */
    ApiServer endpoint(int port, RequestAuditor audit) throws IOException {
        return ApiServer.start(resources, PodLogs.NONE, Clock.systemUTC(), port, ApiAccess.OPEN, audit);
    }

    KubernetesClient client() {
        return TestApi.client(server.url());
    }

    /** Creates clusters with the default spec, named c0, c1 and so on. The index {@code to} is exclusive. */
    void create(int from, int to) {
        for (int i = from; i < to; i++) {
            ObjectNode cluster = Json.object();
            cluster.put("apiVersion", "kvcluster.io/v1beta1").put("kind", "KvCluster");
            Json.metadata(cluster).put("name", "c" + i);
            cluster.putObject("spec");
            resources.create(kvClusters(), "default", cluster, OPTIONS);
        }
    }

    /** Returns the number of clusters in the given phase. */
    long inPhase(String phase) {
        return resources.list(kvClusters(), "default").stream()
                .filter(cluster -> Json.text(cluster, "status", "phase").equals(phase))
                .count();
    }

    private ResourceKind kvClusters() {
        return resources.catalog().find("kvcluster.io", "v1beta1", "kvclusters").orElseThrow();
    }

    private void count(String method, String path, boolean watch) {
        String what = watch ? "watch" : method.equals("GET") ? "read" : "write";
        requests.computeIfAbsent(what, _ -> new AtomicLong()).incrementAndGet();
    }

    /** Returns the request counts so far under the keys "watch", "read" and "write". */
    Map<String, Long> requests() {
        Map<String, Long> counts = new TreeMap<>();
        List.of("read", "watch", "write").forEach(what -> counts.put(what, 0L));
        requests.forEach((what, count) -> counts.put(what, count.get()));
        return counts;
    }

    long writes() {
        return requests().get("write");
    }

    private void runPods() {
        while (!stopping) {
            try (Watch watch = resources.watch(BuiltInKinds.POD)) {
                while (!stopping && !watch.ended()) {
                    resources.list(BuiltInKinds.POD, "").forEach(this::run);
                    if (watch.poll(1, TimeUnit.SECONDS) != null) {
                        while (watch.poll(0, TimeUnit.SECONDS) != null) {
                            // Drain the queued events: the next listing covers them all.
                        }
                    }
                }
            } catch (InterruptedException | ApiError e) {
                return;
            }
        }
    }

    private void run(ObjectNode pod) {
        if (!Json.text(pod, "status", "podIP").isEmpty()) {
            return;
        }
        String name = Json.text(pod, "metadata", "name");
        String address = nodes.start(name);
        resources.edit(BuiltInKinds.POD, Json.text(pod, "metadata", "namespace"), name, "status", OPTIONS, object -> {
            ObjectNode status = Json.child(object, "status");
            status.put("phase", "Running").put("podIP", address);
            ArrayNode conditions = status.putArray("conditions");
            for (String type : List.of("PodScheduled", "Initialized", "ContainersReady", "Ready")) {
                conditions
                        .addObject()
                        .put("type", type)
                        .put("status", "True")
                        .put("lastTransitionTime", "2026-01-01T00:00:00Z");
            }
        });
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        kubelet.interrupt();
        controllers.close();
        server.close();
        nodes.close();
        store.close();
    }
}
