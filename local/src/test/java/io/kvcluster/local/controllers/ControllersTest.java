package io.kvcluster.local.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.DeleteOptions.Propagation;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the controllers without a kubelet. The tests mark pods as ready themselves. */
@Tag("slow")
class ControllersTest {
    private static final WriteOptions AS_TEST = WriteOptions.forManager("test");

    @TempDir
    Path folder;

    private TestApi api;
    private Controllers controllers;

    @BeforeEach
    void start() throws IOException {
        api = TestApi.start(folder);
        controllers = Controllers.start(api.resources(), folder.resolve("volumes"), Clock.systemUTC());
    }

    @AfterEach
    void stop() throws IOException {
        controllers.close();
        api.close();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(20));
    }

    private ObjectNode create(ResourceKind kind, String namespace, String yaml) throws IOException {
        return api.resources()
                .create(kind, namespace, Json.parseYamlDocuments(yaml).getFirst(), AS_TEST)
                .object();
    }

    private ObjectNode get(ResourceKind kind, String name) {
        return api.resources().get(kind, "default", name);
    }

    private boolean exists(ResourceKind kind, String name) {
        return api.resources().find(kind, "default", name).isPresent();
    }

    private void node(String name, String zone) throws IOException {
        create(
                BuiltInKinds.NODE,
                "",
                "metadata: {name: %s, labels: {topology.kubernetes.io/zone: %s}}".formatted(name, zone));
    }

    private void createStatefulSet(String strategy, String policy) throws IOException {
        create(BuiltInKinds.STATEFUL_SET, "default", """
                metadata: {name: s}
                spec:
                  serviceName: s
                  replicas: 2
                  podManagementPolicy: %s
                  updateStrategy: {type: %s}
                  selector: {matchLabels: {app: s}}
                  template:
                    metadata: {labels: {app: s}}
                    spec: {containers: [{name: c, image: "i:1"}]}
                """.formatted(policy, strategy));
    }

    private void markReady(String pod) {
        api.resources().edit(BuiltInKinds.POD, "default", pod, "status", AS_TEST, object -> {
            ObjectNode status = Json.child(object, "status");
            status.put("phase", "Running").put("podIP", "127.9.9." + (pod.hashCode() & 0x7f));
            status.putArray("conditions").addObject().put("type", "Ready").put("status", "True");
        });
    }

    private void confirmDeletion(String pod) {
        api.resources()
                .delete(
                        BuiltInKinds.POD,
                        "default",
                        pod,
                        new DeleteOptions(false, OptionalLong.of(0), Propagation.BACKGROUND, "", ""));
    }

    private void setTemplateImage(String image) {
        api.resources()
                .edit(
                        BuiltInKinds.STATEFUL_SET,
                        "default",
                        "s",
                        "",
                        AS_TEST,
                        object -> ((ObjectNode) Json.at(object, "spec", "template", "spec", "containers")
                                        .path(0))
                                .put("image", image));
    }

    @Test
    void anOrderedSetWaitsForEachPod() throws Exception {
        createStatefulSet("OnDelete", "OrderedReady");
        await().until(() -> exists(BuiltInKinds.POD, "s-0"));
        assertThat(exists(BuiltInKinds.POD, "s-1")).isFalse();
        markReady("s-0");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
    }

    @Test
    void onDeleteLeavesOldPodsAndMakesNewOnesFromTheNewTemplate() throws Exception {
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        markReady("s-0");
        markReady("s-1");
        setTemplateImage("i:2");
        await().until(() -> Json.at(get(BuiltInKinds.STATEFUL_SET, "s"), "status", "observedGeneration")
                        .asInt()
                == 2);
        assertThat(image("s-0")).isEqualTo("i:1");
        assertThat(Json.at(get(BuiltInKinds.STATEFUL_SET, "s"), "status", "updatedReplicas")
                        .asInt(0))
                .isZero();
        confirmDeletion("s-0");
        await().until(() -> image("s-0").equals("i:2"));
        await().until(() -> Json.at(get(BuiltInKinds.STATEFUL_SET, "s"), "status", "updatedReplicas")
                        .asInt(0)
                == 1);
    }

    /** Returns an empty string if the pod is missing. The controller can delete it at any time, so it is read once. */
    private String image(String pod) {
        return api.resources()
                .find(BuiltInKinds.POD, "default", pod)
                .map(found -> found.at("/spec/containers/0/image").asText())
                .orElse("");
    }

    @Test
    void rollingUpdateReplacesTheHighestPodFirst() throws Exception {
        createStatefulSet("RollingUpdate", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        markReady("s-0");
        markReady("s-1");
        await().until(() -> Json.at(get(BuiltInKinds.STATEFUL_SET, "s"), "status", "readyReplicas")
                        .asInt(0)
                == 2);
        setTemplateImage("i:2");
        await().until(() -> image("s-1").equals("i:2"));
        assertThat(image("s-0")).isEqualTo("i:1");
    }

    @Test
    void schedulesPodsByZoneAffinityOrReportsReason() throws Exception {
        node("a", "zone-a");
        node("b", "zone-b");
        String pod = """
                metadata: {name: %s}
                spec:
                  containers: [{name: c, image: "i:1"}]
                  affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [%s]}]}]}}}
                """;
        create(BuiltInKinds.POD, "default", pod.formatted("fits", "zone-b"));
        create(BuiltInKinds.POD, "default", pod.formatted("waits", "zone-c"));
        await().until(() ->
                Json.text(get(BuiltInKinds.POD, "fits"), "spec", "nodeName").equals("b"));
        await().until(() -> get(BuiltInKinds.POD, "waits")
                .toString()
                .contains("0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector."));
    }

    @Test
    void readyPodsAppearInServiceEndpoints() throws Exception {
        create(
                BuiltInKinds.SERVICE,
                "default",
                "{metadata: {name: s}, spec: {selector: {app: s}, ports: [{port: 80, targetPort: 8080}]}}");
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        markReady("s-0");
        await().until(() -> exists(BuiltInKinds.ENDPOINTS, "s")
                && get(BuiltInKinds.ENDPOINTS, "s").toString().contains("\"name\":\"s-0\""));
        assertThat(get(BuiltInKinds.ENDPOINTS, "s").toString()).contains("\"port\":8080");
        await().until(() -> exists(BuiltInKinds.ENDPOINT_SLICE, "s-local")
                && get(BuiltInKinds.ENDPOINT_SLICE, "s-local").toString().contains("\"ready\":true"));
    }

    @Test
    void pvcIsBoundToDirectoryThatIsDeletedWithIt() throws Exception {
        create(
                BuiltInKinds.PERSISTENT_VOLUME_CLAIM,
                "default",
                "{metadata: {name: c}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        await().until(() -> Json.text(get(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "c"), "status", "phase")
                .equals("Bound"));
        Path path = Path.of(Json.text(
                api.resources().list(BuiltInKinds.PERSISTENT_VOLUME, "").getFirst(), "spec", "hostPath", "path"));
        Files.writeString(path.resolve("data"), "x");

        create(
                BuiltInKinds.POD,
                "default",
                "{metadata: {name: user}, spec: {containers: [{name: c, image: \"i:1\"}], volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]}}");
        api.resources().delete(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", "c", DeleteOptions.DEFAULT);
        assertThat(exists(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "c")).isTrue();
        confirmDeletion("user");
        await().until(() -> !exists(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "c") && !Files.exists(path));
    }

    @Test
    void appliesEachDeletionPropagationPolicy() throws Exception {
        for (Propagation propagation : Propagation.values()) {
            ObjectNode owner = create(BuiltInKinds.CONFIG_MAP, "default", "metadata: {name: owner}");
            create(
                    BuiltInKinds.CONFIG_MAP,
                    "default",
                    "metadata: {name: child, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: %s, blockOwnerDeletion: true}]}"
                            .formatted(Json.text(owner, "metadata", "uid")));
            api.resources()
                    .delete(
                            BuiltInKinds.CONFIG_MAP,
                            "default",
                            "owner",
                            new DeleteOptions(false, OptionalLong.empty(), propagation, "", ""));
            await().until(() -> !exists(BuiltInKinds.CONFIG_MAP, "owner"));
            if (propagation == Propagation.ORPHAN) {
                assertThat(get(BuiltInKinds.CONFIG_MAP, "child")
                                .path("metadata")
                                .has("ownerReferences"))
                        .isFalse();
            } else {
                await().until(() -> !exists(BuiltInKinds.CONFIG_MAP, "child"));
            }
        }
    }

    @Test
    void collectsObjectWithNonexistentOwner() throws Exception {
        create(
                BuiltInKinds.CONFIG_MAP,
                "default",
                "metadata: {name: child, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: none, uid: 11111111-2222-3333-4444-555555555555}]}");
        await().until(() -> !exists(BuiltInKinds.CONFIG_MAP, "child"));
    }

    @Test
    void terminatingNamespaceDeletesContentsAndRejectsNewObjects() throws Exception {
        create(BuiltInKinds.NAMESPACE, "", "metadata: {name: n}");
        create(BuiltInKinds.CONFIG_MAP, "n", "metadata: {name: held, finalizers: [example.com/hold]}");
        Resources resources = api.resources();
        resources.delete(BuiltInKinds.NAMESPACE, "", "n", DeleteOptions.DEFAULT);
        org.assertj.core.api.Assertions.assertThatThrownBy(
                        () -> create(BuiltInKinds.CONFIG_MAP, "n", "metadata: {name: more}"))
                .hasMessageContaining("because it is being terminated");
        await().until(() -> Json.at(resources.get(BuiltInKinds.CONFIG_MAP, "n", "held"), "metadata")
                .has("deletionTimestamp"));
        resources.edit(
                BuiltInKinds.CONFIG_MAP,
                "n",
                "held",
                "",
                AS_TEST,
                object -> Json.metadata(object).remove("finalizers"));
        await().until(() -> resources.find(BuiltInKinds.NAMESPACE, "", "n").isEmpty());
    }

    @Test
    void aBudgetCountsItsPods() throws Exception {
        ResourceKind budgets = BuiltInKinds.POD_DISRUPTION_BUDGET;
        create(budgets, "default", "{metadata: {name: b}, spec: {minAvailable: 1, selector: {matchLabels: {app: s}}}}");
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        markReady("s-0");
        markReady("s-1");
        await().until(() ->
                Json.at(get(budgets, "b"), "status", "disruptionsAllowed").asInt() == 1);
    }

    @Test
    void aPodIsEvictedOnlyWhileItsBudgetAllowsIt() throws Exception {
        ResourceKind budgets = BuiltInKinds.POD_DISRUPTION_BUDGET;
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        markReady("s-0");
        markReady("s-1");
        create(
                budgets,
                "default",
                "{metadata: {name: b}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: s}}}}");
        await().until(() ->
                Json.at(get(budgets, "b"), "status", "disruptionsAllowed").asInt() == 1);

        evict("s-0");
        assertThat(Json.text(get(BuiltInKinds.POD, "s-1"), "metadata", "deletionTimestamp"))
                .isEmpty();
        assertThatThrownBy(() -> evict("s-1"))
                .isInstanceOfSatisfying(
                        ApiError.class, refused -> assertThat(refused.code()).isEqualTo(429));

        await().until(() -> exists(BuiltInKinds.POD, "s-0"));
        markReady("s-0");
        await().until(() ->
                Json.at(get(budgets, "b"), "status", "disruptionsAllowed").asInt() == 1);
        evict("s-1");
    }

    private void evict(String pod) {
        ObjectNode eviction = Json.object();
        Json.metadata(eviction).put("name", pod);
        api.resources().evict("default", pod, eviction, AS_TEST);
    }

    @Test
    void repeatedEventIncrementsCount() throws Exception {
        ObjectNode about = create(BuiltInKinds.CONFIG_MAP, "default", "metadata: {name: c}");
        EventRecorder recorder = new EventRecorder(api.resources(), Clock.systemUTC(), "test");
        recorder.normal(about, "Reason", "message");
        recorder.normal(about, "Reason", "message");
        recorder.warning(about, "Other", "message");
        List<ObjectNode> events = api.resources().list(BuiltInKinds.EVENT, "default");
        assertThat(events).hasSize(2);
        assertThat(events.toString()).contains("\"count\":2");
    }

    @Test
    void rejectedPodEmitsEventAndDoesNotBlockOtherStatefulSets() throws Exception {
        String name = "a".repeat(54);
        for (String each : List.of(name, "b")) {
            create(BuiltInKinds.STATEFUL_SET, "default", """
                    metadata: {name: %s}
                    spec:
                      replicas: 1
                      selector: {matchLabels: {a: b}}
                      template: {metadata: {labels: {a: b}}, spec: {containers: [{name: x, image: "x:1"}]}}
                    """.formatted(each));
        }
        await().until(() ->
                api.resources().find(BuiltInKinds.POD, "default", "b-0").isPresent());
        assertThat(api.resources().list(BuiltInKinds.EVENT, "default"))
                .filteredOn(event -> Json.text(event, "reason").equals("FailedCreate"))
                .singleElement()
                .satisfies(event -> assertThat(Json.text(event, "message"))
                        .startsWith("create Pod " + name + "-0 in StatefulSet " + name + " failed error: Pod"));
    }

    @Test
    void recreatedStatefulSetAdoptsOrphanedPods() throws IOException {
        node("n", "a");
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> exists(BuiltInKinds.POD, "s-1"));
        List<String> pods = List.of(uid("s-0"), uid("s-1"));
        api.resources()
                .delete(
                        BuiltInKinds.STATEFUL_SET,
                        "default",
                        "s",
                        new DeleteOptions(false, OptionalLong.empty(), Propagation.ORPHAN, "", ""));
        await().until(() -> !exists(BuiltInKinds.STATEFUL_SET, "s"));
        assertThat(List.of(uid("s-0"), uid("s-1"))).isEqualTo(pods);
        assertThat(Json.at(get(BuiltInKinds.POD, "s-0"), "metadata", "ownerReferences"))
                .isEmpty();
        createStatefulSet("OnDelete", "Parallel");
        await().until(() -> Json.at(get(BuiltInKinds.STATEFUL_SET, "s"), "status", "replicas")
                        .asInt()
                == 2);
        assertThat(List.of(uid("s-0"), uid("s-1"))).isEqualTo(pods);
        String owner = Json.text(get(BuiltInKinds.STATEFUL_SET, "s"), "metadata", "uid");
        assertThat(Json.at(get(BuiltInKinds.POD, "s-0"), "metadata", "ownerReferences")
                        .path(0)
                        .path("uid")
                        .asText())
                .isEqualTo(owner);
    }

    @Test
    void pvcExpandsOnlyIfStorageClassAllowsIt() throws IOException {
        ResourceKind classes = BuiltInKinds.STORAGE_CLASS;
        create(classes, "", "{metadata: {name: may}, provisioner: p, allowVolumeExpansion: true}");
        create(classes, "", "{metadata: {name: fixed}, provisioner: p}");
        for (String name : List.of("may", "fixed", "unknown")) {
            create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", """
                    metadata: {name: %s}
                    spec: {storageClassName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                    """.formatted(name, name));
            await().until(() -> Json.text(get(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, name), "status", "phase")
                    .equals("Bound"));
        }
        grow("may");
        await().until(() -> Json.text(get(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "may"), "status", "capacity", "storage")
                .equals("2Gi"));
        for (String name : List.of("fixed", "unknown")) {
            assertThatThrownBy(() -> grow(name))
                    .hasMessage("persistentvolumeclaims \"" + name + "\" is forbidden: only dynamically provisioned pvc"
                            + " can be resized and the storageclass that provisions the pvc must support resize");
        }
    }

    private void grow(String claim) {
        api.resources()
                .edit(
                        BuiltInKinds.PERSISTENT_VOLUME_CLAIM,
                        "default",
                        claim,
                        "",
                        AS_TEST,
                        object -> Json.child(Json.child(Json.child(object, "spec"), "resources"), "requests")
                                .put("storage", "2Gi"));
    }

    private String uid(String pod) {
        return Json.text(get(BuiltInKinds.POD, pod), "metadata", "uid");
    }
}
