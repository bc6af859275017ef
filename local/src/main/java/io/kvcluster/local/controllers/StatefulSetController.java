package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages the pods and PVCs of StatefulSets. Supports both pod management policies and both update strategies. Pods
 * with an outdated template are replaced only under RollingUpdate.
 */
final class StatefulSetController implements Controller {
    private static final WriteOptions OPTIONS = WriteOptions.forManager("kube-controller-manager");
    private static final String REVISION = "controller-revision-hash";

    private final EventRecorder events;
    private final CreationBackOff backOff;

    StatefulSetController(EventRecorder events, Clock clock) {
        this.events = events;
        this.backOff = new CreationBackOff(clock);
    }

    @Override
    public void reconcile(Resources resources) {
        for (ObjectNode set : resources.list(BuiltInKinds.STATEFUL_SET, "")) {
            if (!KubeObject.isDeleting(set)) {
                reconcile(resources, set);
            }
        }
    }

    private void reconcile(Resources resources, ObjectNode set) {
        adopt(resources, set);
        Map<Integer, ObjectNode> pods = pods(resources, set);
        int replicas = Json.at(set, "spec", "replicas").asInt(1);
        String revision = revision(set);
        boolean ordered = !Json.text(set, "spec", "podManagementPolicy").equals("Parallel");
        boolean changed = ordered
                ? stepInOrder(resources, set, pods, replicas, revision)
                : stepInParallel(resources, set, pods, replicas, revision);
        if (!changed && Json.text(set, "spec", "updateStrategy", "type").equals("RollingUpdate")) {
            rollingUpdate(resources, set, pods, revision);
        }
        writeStatus(resources, set, pods(resources, set), revision);
    }

    /** Adopts matching pods that have no owner, which a deleted StatefulSet of the same name has orphaned. */
    private static void adopt(Resources resources, ObjectNode set) {
        for (ObjectNode pod : resources.list(BuiltInKinds.POD, KubeObject.namespace(set))) {
            boolean orphan = Json.at(pod, "metadata", "ownerReferences").isEmpty() && !KubeObject.isDeleting(pod);
            if (orphan && isNamedAfter(pod, set) && isSelected(pod, set)) {
                resources.edit(
                        BuiltInKinds.POD,
                        KubeObject.namespace(pod),
                        KubeObject.name(pod),
                        "",
                        OPTIONS,
                        object -> KubeObject.setOwner(object, BuiltInKinds.STATEFUL_SET, set));
            }
        }
    }

    private static boolean isNamedAfter(ObjectNode pod, ObjectNode set) {
        String prefix = KubeObject.name(set) + "-";
        String name = KubeObject.name(pod);
        return name.startsWith(prefix) && name.substring(prefix.length()).matches("[0-9]{1,9}");
    }

    private static boolean isSelected(ObjectNode pod, ObjectNode set) {
        return Json.at(set, "spec", "selector", "matchLabels").properties().stream()
                .allMatch(label -> Json.text(pod, "metadata", "labels", label.getKey())
                        .equals(label.getValue().asText()));
    }

    /** Returns the StatefulSet's pods by ordinal. */
    private static Map<Integer, ObjectNode> pods(Resources resources, ObjectNode set) {
        Map<Integer, ObjectNode> pods = new TreeMap<>();
        String prefix = KubeObject.name(set) + "-";
        for (ObjectNode pod : resources.list(BuiltInKinds.POD, KubeObject.namespace(set))) {
            String name = KubeObject.name(pod);
            if (KubeObject.isOwnedBy(pod, set) && name.startsWith(prefix)) {
                pods.put(Integer.parseInt(name.substring(prefix.length())), pod);
            }
        }
        return pods;
    }

    private boolean stepInParallel(
            Resources resources, ObjectNode set, Map<Integer, ObjectNode> pods, int replicas, String revision) {
        boolean changed = false;
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            changed |= ensurePod(resources, set, pods.get(ordinal), ordinal, revision);
        }
        for (Map.Entry<Integer, ObjectNode> pod : pods.entrySet()) {
            if (pod.getKey() >= replicas && !KubeObject.isDeleting(pod.getValue())) {
                delete(resources, set, pod.getValue());
                changed = true;
            }
        }
        return changed;
    }

    private boolean stepInOrder(
            Resources resources, ObjectNode set, Map<Integer, ObjectNode> pods, int replicas, String revision) {
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            ObjectNode pod = pods.get(ordinal);
            if (ensurePod(resources, set, pod, ordinal, revision)) {
                return true;
            }
            if (pod == null || !isReady(pod)) {
                return true;
            }
        }
        return pods.entrySet().stream()
                .filter(pod -> pod.getKey() >= replicas)
                .max(Map.Entry.comparingByKey())
                .map(last -> {
                    if (!KubeObject.isDeleting(last.getValue())) {
                        delete(resources, set, last.getValue());
                    }
                    return true;
                })
                .orElse(false);
    }

    /**
     * Creates the pod if it is missing, or deletes it if it has terminated. Returns true if it did either, or if
     * creation is in back-off.
     */
    private boolean ensurePod(
            Resources resources, ObjectNode set, @Nullable ObjectNode pod, int ordinal, String revision) {
        if (pod == null) {
            if (isPvcTerminating(resources, set, ordinal)) {
                return false;
            }
            if (backOff.isBackingOff(set, podName(set, ordinal))) {
                return true;
            }
            create(resources, set, ordinal, revision);
            return true;
        }
        String phase = Json.text(pod, "status", "phase");
        if (phase.equals("Failed") || phase.equals("Succeeded")) {
            delete(resources, set, pod);
            return true;
        }
        return false;
    }

    /** As in Kubernetes, a pod is not created while its PVC is terminating, so that the pod gets a new PVC. */
    private static boolean isPvcTerminating(Resources resources, ObjectNode set, int ordinal) {
        String pod = podName(set, ordinal);
        for (JsonNode template : Json.at(set, "spec", "volumeClaimTemplates")) {
            if (resources
                    .find(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, KubeObject.namespace(set), pvcName(template, pod))
                    .filter(KubeObject::isDeleting)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static String podName(ObjectNode set, int ordinal) {
        return KubeObject.name(set) + "-" + ordinal;
    }

    private static String pvcName(JsonNode template, String pod) {
        return KubeObject.name(template) + "-" + pod;
    }

    private void create(Resources resources, ObjectNode set, int ordinal, String revision) {
        String name = podName(set, ordinal);
        String event = "create Pod " + name + " in StatefulSet " + KubeObject.name(set);
        try {
            resources.create(
                    BuiltInKinds.POD, KubeObject.namespace(set), buildPod(resources, set, ordinal, revision), OPTIONS);
            events.normal(set, "SuccessfulCreate", event + " successful");
        } catch (ApiError e) {
            if (!e.reason().equals("AlreadyExists")) {
                backOff.recordFailure(set, name);
                events.warning(set, "FailedCreate", event + " failed error: " + e.getMessage());
            }
        }
    }

    /** Builds the pod object and creates its missing PVCs. */
    private ObjectNode buildPod(Resources resources, ObjectNode set, int ordinal, String revision) {
        String name = podName(set, ordinal);
        ObjectNode pod = Json.object();
        pod.setAll((ObjectNode) Json.at(set, "spec", "template").deepCopy());
        ObjectNode metadata = Json.metadata(pod);
        metadata.put("name", name);
        Json.child(metadata, "labels")
                .put("statefulset.kubernetes.io/pod-name", name)
                .put("apps.kubernetes.io/pod-index", String.valueOf(ordinal))
                .put(REVISION, revision);
        KubeObject.setOwner(pod, BuiltInKinds.STATEFUL_SET, set);
        ObjectNode spec = Json.child(pod, "spec");
        spec.put("hostname", name).put("subdomain", Json.text(set, "spec", "serviceName"));
        for (JsonNode template : Json.at(set, "spec", "volumeClaimTemplates")) {
            ensurePvc(resources, set, template, name, spec);
        }
        return pod;
    }

    private void ensurePvc(Resources resources, ObjectNode set, JsonNode template, String pod, ObjectNode podSpec) {
        String volume = KubeObject.name(template);
        String name = pvcName(template, pod);
        if (resources
                .find(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, KubeObject.namespace(set), name)
                .isEmpty()) {
            ObjectNode claim = ((ObjectNode) template).deepCopy();
            claim.remove("status");
            ObjectNode metadata = Json.metadata(claim);
            metadata.put("name", name);
            metadata.remove("creationTimestamp");
            Json.at(set, "spec", "selector", "matchLabels")
                    .properties()
                    .forEach(label -> Json.child(metadata, "labels").set(label.getKey(), label.getValue()));
            createPvc(resources, set, claim, pod);
        }
        ArrayNode volumes = Json.childArray(podSpec, "volumes");
        for (int i = volumes.size() - 1; i >= 0; i--) {
            if (Json.text(volumes.get(i), "name").equals(volume)) {
                volumes.remove(i);
            }
        }
        volumes.addObject()
                .put("name", volume)
                .putObject("persistentVolumeClaim")
                .put("claimName", name);
    }

    private void createPvc(Resources resources, ObjectNode set, ObjectNode claim, String pod) {
        try {
            resources.create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, KubeObject.namespace(set), claim, OPTIONS);
        } catch (ApiError e) {
            events.warning(
                    set,
                    "FailedCreate",
                    "create Claim " + KubeObject.name(claim) + " for Pod " + pod + " in StatefulSet "
                            + KubeObject.name(set) + " failed error: " + e.getMessage());
            throw ApiError.forbiddenRequest("failed to create PVC " + KubeObject.name(claim) + ": " + e.getMessage());
        }
    }

    private void delete(Resources resources, ObjectNode set, ObjectNode pod) {
        resources.delete(
                BuiltInKinds.POD,
                KubeObject.namespace(pod),
                KubeObject.name(pod),
                DeleteOptions.ifUid(KubeObject.uid(pod)));
        events.normal(
                set,
                "SuccessfulDelete",
                "delete Pod " + KubeObject.name(pod) + " in StatefulSet " + KubeObject.name(set) + " successful");
    }

    /** If all pods are ready, deletes the outdated pod with the highest ordinal. */
    private void rollingUpdate(Resources resources, ObjectNode set, Map<Integer, ObjectNode> pods, String revision) {
        int partition = Json.at(set, "spec", "updateStrategy", "rollingUpdate", "partition")
                .asInt(0);
        if (!pods.values().stream().allMatch(StatefulSetController::isReady)) {
            return;
        }
        pods.entrySet().stream()
                .filter(pod -> pod.getKey() >= partition && !hasRevision(pod.getValue(), revision))
                .max(Map.Entry.comparingByKey())
                .ifPresent(pod -> delete(resources, set, pod.getValue()));
    }

    private static boolean hasRevision(JsonNode pod, String revision) {
        return Json.text(pod, "metadata", "labels", REVISION).equals(revision);
    }

    static boolean isReady(JsonNode pod) {
        return !KubeObject.isDeleting(pod) && KubeObject.condition(pod, "Ready").equals("True");
    }

    private static void writeStatus(
            Resources resources, ObjectNode set, Map<Integer, ObjectNode> pods, String revision) {
        long ready =
                pods.values().stream().filter(StatefulSetController::isReady).count();
        long updated =
                pods.values().stream().filter(pod -> hasRevision(pod, revision)).count();
        ObjectNode status = Json.object();
        status.set("observedGeneration", Json.at(set, "metadata", "generation"));
        status.put("replicas", pods.size());
        if (ready > 0) {
            status.put("readyReplicas", ready);
        }
        status.put("availableReplicas", ready);
        String current = Json.text(set, "status", "currentRevision");
        boolean done = updated == pods.size();
        String currentRevision = done || current.isEmpty() ? revision : current;
        long currentPods = pods.values().stream()
                .filter(p -> hasRevision(p, currentRevision))
                .count();
        if (currentPods > 0) {
            status.put("currentReplicas", currentPods);
        }
        if (updated > 0) {
            status.put("updatedReplicas", updated);
        }
        status.put("currentRevision", currentRevision)
                .put("updateRevision", revision)
                .put("collisionCount", 0);
        if (!Json.normalised(status).equals(set.path("status"))) {
            resources.edit(
                    BuiltInKinds.STATEFUL_SET,
                    KubeObject.namespace(set),
                    KubeObject.name(set),
                    "status",
                    OPTIONS,
                    object -> object.set("status", status));
        }
    }

    /** Returns the revision name: the StatefulSet name and a hash of its pod template with sorted keys. */
    private static String revision(ObjectNode set) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(Json.write(sorted(Json.at(set, "spec", "template"))));
            return KubeObject.name(set) + "-" + HexFormat.of().formatHex(digest.digest(), 0, 5);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }

    private static JsonNode sorted(JsonNode value) {
        if (value.isObject()) {
            ObjectNode result = Json.object();
            List<Map.Entry<String, JsonNode>> fields = value.properties().stream()
                    .sorted(Comparator.comparing(Map.Entry::getKey))
                    .collect(Collectors.toList());
            fields.forEach(field -> result.set(field.getKey(), sorted(field.getValue())));
            return result;
        }
        if (value.isArray()) {
            ArrayNode result = Json.array();
            value.forEach(item -> result.add(sorted(item)));
            return result;
        }
        return value;
    }
}
