package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.PatchType;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests StatefulSets, volumes, probes and restarts with pods that run as local processes. Takes about 20 s. */
@Tag("lengthy")
class LocalClusterTest {
    @TempDir
    Path folder;

    @Test
    void podsGetAddressVolumesEnvironmentAndConfig() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.create(BuiltInKinds.CONFIG_MAP, "{metadata: {name: tiny}, data: {text: one}}");
            tiny.createStatefulSet("t", 2, "Parallel");
            tiny.awaitReady("t-0", "t-1");

            assertThat(tiny.cluster.podIp("t-0")).startsWith("127.").isNotEqualTo(tiny.cluster.podIp("t-1"));
            assertThat(Json.text(tiny.pod("t-0"), "status", "podIP")).isEqualTo(tiny.cluster.podIp("t-0"));
            assertThat(tiny.getFromPod("t-1", "/env?FULL")).isEqualTo("t-1.t.svc");
            assertThat(tiny.getFromPod("t-1", "/env?DATA_DIR")).contains(folder.toString());
            assertThat(tiny.getFromPod("t-0", "/config")).isEqualTo("one");
            assertThat(log(tiny, "")).isEqualTo("listening as t-0\n");

            tiny.cluster
                    .resources()
                    .patch(
                            BuiltInKinds.CONFIG_MAP,
                            "default",
                            "tiny",
                            "",
                            PatchType.MERGE,
                            TinyCluster.yaml("{data: {text: two}}"),
                            TinyCluster.AS_TEST);
            TinyCluster.await().until(() -> tiny.getFromPod("t-0", "/config").equals("two"));
        }
    }

    @Test
    void aCrashedProcessComesBackWithItsAddressAndData() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
            String address = tiny.cluster.podIp("t-0");

            tiny.cluster.kill9("t-0");
            TinyCluster.await().until(() -> restarts(tiny, "t-0") == 1 && tiny.isReady("t-0"));

            assertThat(tiny.cluster.podIp("t-0")).isEqualTo(address);
            assertThat(tiny.getFromPod("t-0", "/starts")).isEqualTo("xx");
            assertThat(Json.at(
                                    tiny.pod("t-0")
                                            .path("status")
                                            .path("containerStatuses")
                                            .path(0),
                                    "lastState",
                                    "terminated",
                                    "exitCode")
                            .asInt())
                    .isEqualTo(137);
        }
    }

    private static int restarts(TinyCluster tiny, String pod) {
        return Json.at(tiny.pod(pod), "status", "containerStatuses")
                .path(0)
                .path("restartCount")
                .asInt();
    }

    @Test
    void deletedPodStopsGracefullyAndReplacementKeepsVolume() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
            String uid = Json.text(tiny.pod("t-0"), "metadata", "uid");

            tiny.cluster.resources().delete(BuiltInKinds.POD, "default", "t-0", DeleteOptions.DEFAULT);
            TinyCluster.await()
                    .until(() -> tiny.isReady("t-0")
                            && !Json.text(tiny.pod("t-0"), "metadata", "uid").equals(uid));

            assertThat(tiny.getFromPod("t-0", "/starts")).isEqualTo("xx");
            assertThat(log(tiny, "?previous=true")).endsWith("ended in an orderly way\n");
        }
    }

    @Test
    @Tag("tier2")
    void theServiceUsesPodsThatWarmUpOnlyWhileNoneIsReady() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 2, "Parallel");
            tiny.create(
                    BuiltInKinds.SERVICE,
                    "{metadata: {name: t}, spec: {selector: {app: t}, ports: [{name: http, port: 8080, targetPort: http}]}}");
            tiny.awaitReady("t-0", "t-1");
            tiny.cluster.expose("default", "t");

            assertThat(tiny.getFromPod("t-0", "/warm-up")).isEqualTo("ok");
            TinyCluster.await()
                    .until(() -> tiny.cluster.pod("t-0").orElseThrow().warmingUp());
            assertThat(List.of(tiny.podBehindService(), tiny.podBehindService()))
                    .containsOnly("t-1");

            assertThat(tiny.getFromPod("t-1", "/unready")).isEqualTo("ok");
            TinyCluster.await()
                    .until(() -> !tiny.cluster.pod("t-1").orElseThrow().ready());
            assertThat(List.of(tiny.podBehindService(), tiny.podBehindService()))
                    .containsOnly("t-0");
        }
    }

    @Test
    void podsKeepRunningAndRestartDuringApiServerOutage() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 2, "Parallel");
            tiny.create(
                    BuiltInKinds.SERVICE,
                    "{metadata: {name: t}, spec: {selector: {app: t}, ports: [{name: http, port: 8080, targetPort: http}]}}");
            tiny.awaitReady("t-0", "t-1");
            tiny.cluster.expose("default", "t");

            tiny.cluster.stopApi();
            tiny.cluster.kill9("t-0");
            TinyCluster.await()
                    .ignoreExceptions()
                    .until(() -> tiny.getFromPod("t-0", "/starts").equals("xx"));
            TinyCluster.await()
                    .until(() -> tiny.cluster.pod("t-0").orElseThrow().ready());
            String url = "http://localhost:" + tiny.cluster.httpPort() + "/name";
            assertThat(List.of(TinyCluster.get(url), TinyCluster.get(url))).allMatch(name -> name.startsWith("t-"));

            tiny.cluster.startApi();
            TinyCluster.await().until(() -> restarts(tiny, "t-0") == 1 && tiny.isReady("t-0"));
            assertThat(tiny.getFromPod("t-1", "/starts")).isEqualTo("x");
        }
    }

    @Test
    void restartInSameDirectoryKeepsObjectsAndData() throws Exception {
        String address;
        String uid;
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "OrderedReady");
            tiny.awaitReady("t-0");
            address = tiny.cluster.podIp("t-0");
            uid = Json.text(tiny.pod("t-0"), "metadata", "uid");
            assertThatThrownBy(() -> TinyCluster.start(folder))
                    .isInstanceOf(LocalException.class)
                    .hasMessageContaining("already running in " + folder);
        }
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            TinyCluster.await().until(() -> tiny.cluster.pod("t-0").isPresent() && tiny.isReady("t-0"));
            TinyCluster.await()
                    .ignoreExceptions()
                    .until(() -> tiny.getFromPod("t-0", "/starts").equals("xx"));
            assertThat(tiny.cluster.podIp("t-0")).isEqualTo(address);
            assertThat(Json.text(tiny.pod("t-0"), "metadata", "uid")).isEqualTo(uid);
        }
    }

    @Test
    void aFrozenProcessBecomesUnreadyAndReadyAgain() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
            tiny.cluster.pause("t-0");
            TinyCluster.await().until(() -> !tiny.isReady("t-0"));
            tiny.cluster.resume("t-0");
            tiny.awaitReady("t-0");
        }
    }

    @Test
    void poweredOffMachineRunsNoPodsUntilPoweredOn() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
            tiny.cluster.powerOff("t-0");
            TinyCluster.await().until(() -> waitingReason(tiny, "t-0").equals("MachineOff") && !tiny.isReady("t-0"));

            tiny.cluster.resources().delete(BuiltInKinds.POD, "default", "t-0", DeleteOptions.DEFAULT);
            TinyCluster.await()
                    .during(Duration.ofSeconds(1))
                    .until(() -> tiny.cluster.pods().isEmpty()
                            && tiny.pod("t-0").path("metadata").has("deletionTimestamp"));

            tiny.cluster.powerOn("t-0");
            TinyCluster.await().until(() -> tiny.cluster.pod("t-0").isPresent() && tiny.isReady("t-0"));
            assertThat(tiny.getFromPod("t-0", "/starts")).as("on the same disk").isEqualTo("xx");
        }
    }

    private static String waitingReason(TinyCluster tiny, String pod) {
        return Json.text(Json.at(tiny.pod(pod), "status", "containerStatuses").path(0), "state", "waiting", "reason");
    }

    @Test
    void deletingPvcAndPodGivesReplacementAnEmptyVolume() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel");
            tiny.awaitReady("t-0");
            String uid = Json.text(tiny.pod("t-0"), "metadata", "uid");
            String claim = Json.text(
                    tiny.cluster
                            .resources()
                            .list(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default")
                            .getFirst(),
                    "metadata",
                    "name");
            tiny.cluster
                    .resources()
                    .delete(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", claim, DeleteOptions.DEFAULT);
            tiny.cluster.resources().delete(BuiltInKinds.POD, "default", "t-0", DeleteOptions.DEFAULT);
            TinyCluster.await()
                    .ignoreExceptions()
                    .until(() -> tiny.isReady("t-0")
                            && !Json.text(tiny.pod("t-0"), "metadata", "uid").equals(uid));
            assertThat(tiny.getFromPod("t-0", "/starts"))
                    .as("on an empty volume")
                    .isEqualTo("x");
        }
    }

    @Test
    void crashingContainerEntersCrashLoopBackOff() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 1, "Parallel", "EXIT_AT_ONCE=1");
            TinyCluster.await().ignoreExceptions().until(() -> {
                ObjectNode status = (ObjectNode)
                        Json.at(tiny.pod("t-0"), "status", "containerStatuses").path(0);
                return Json.text(status, "state", "waiting", "reason").equals("CrashLoopBackOff")
                        && Json.text(status, "lastState", "terminated", "exitCode")
                                .equals("3")
                        && status.path("restartCount").asInt() >= 1;
            });
        }
    }

    @Test
    void scaleDownRemovesHighestOrdinalsAndKeepsVolumes() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.createStatefulSet("t", 2, "OrderedReady");
            tiny.awaitReady("t-0", "t-1");
            scale(tiny, 1);
            TinyCluster.await()
                    .until(() -> tiny.cluster
                            .resources()
                            .find(BuiltInKinds.POD, "default", "t-1")
                            .isEmpty());
            scale(tiny, 2);
            tiny.awaitReady("t-1");
            assertThat(tiny.getFromPod("t-1", "/starts")).isEqualTo("xx");

            tiny.cluster.resources().delete(BuiltInKinds.STATEFUL_SET, "default", "t", DeleteOptions.DEFAULT);
            TinyCluster.await()
                    .until(() -> tiny.cluster
                            .resources()
                            .list(BuiltInKinds.POD, "default")
                            .isEmpty());
            assertThat(tiny.cluster.resources().list(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default"))
                    .hasSize(2);
        }
    }

    private static void scale(TinyCluster tiny, int replicas) throws Exception {
        tiny.cluster
                .resources()
                .patch(
                        BuiltInKinds.STATEFUL_SET,
                        "default",
                        "t",
                        "scale",
                        PatchType.MERGE,
                        TinyCluster.yaml("{spec: {replicas: " + replicas + "}}"),
                        TinyCluster.AS_TEST);
    }

    @Test
    void reportsUnsupportedImage() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.create(
                    BuiltInKinds.POD, "{metadata: {name: other}, spec: {containers: [{name: c, image: \"nginx:1\"}]}}");
            TinyCluster.await()
                    .until(() -> Json.at(tiny.pod("other"), "status", "containerStatuses")
                            .path(0)
                            .toString()
                            .contains("local mode cannot run image \\\"nginx:1\\\"; supported images: [test/tiny]"));
        }
    }

    @Test
    void busyPortErrorNamesPortAndFlag() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            LocalConfig config = LocalConfig.of(
                    folder, new LocalConfig.Ports(0, taken.getLocalPort(), 0, 0, 0), List.of(), OperatorLauncher.NONE);
            assertThatThrownBy(() -> LocalCluster.start(config))
                    .isInstanceOf(LocalException.class)
                    .hasMessageContaining("port " + taken.getLocalPort() + " on localhost")
                    .hasMessageContaining("--http-port PORT");
        }
        LocalCluster.start(LocalConfig.of(folder, LocalConfig.Ports.FREE, List.of(), OperatorLauncher.NONE))
                .close();
    }

    @Test
    void anInformerReceivesNonAsciiText() throws Exception {
        String text = "caf\u00e9 \u20ac \ud83d\ude00";
        try (TinyCluster tiny = TinyCluster.start(folder);
                KubernetesClient client = tiny.cluster.client();
                SharedIndexInformer<ConfigMap> informer =
                        client.configMaps().inNamespace("default").inform()) {
            tiny.create(BuiltInKinds.CONFIG_MAP, "{metadata: {name: first}, data: {text: " + text + "}}");
            tiny.create(BuiltInKinds.CONFIG_MAP, "{metadata: {name: second}}");

            TinyCluster.await().until(() -> informer.getStore().getByKey("default/second") != null);
            assertThat(informer.getStore().getByKey("default/first").getData()).containsEntry("text", text);
        }
    }

    private static String log(TinyCluster tiny, String query) {
        try (KubernetesClient client = tiny.cluster.client()) {
            return client.raw("/api/v1/namespaces/default/pods/t-0/log" + query);
        }
    }
}
