package io.kvcluster.kubeapi.schema;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * List merge strategies and defaults, which the fabric8 model classes lack. Fields are named {@code Type.field}. The
 * values follow the listType, patchStrategy and defaulting of the Kubernetes API types. The constructor registers
 * shared types; each kind must register its own traits before the first schema is built.
 */
public final class ModelTraits {
    /**
     * Merge keys of a list field. Server-side apply uses all keys and strategic merge patch uses the first. No keys
     * means a set.
     */
    record Merge(List<String> keys) {
        String patchKey() {
            return keys.isEmpty() ? "" : keys.getFirst();
        }
    }

    private static final Set<String> ATOMIC_TYPES = Set.of(
            "LabelSelector",
            "NodeSelector",
            "NodeSelectorTerm",
            "ResourceFieldSelector",
            "ObjectFieldSelector",
            "ConfigMapKeySelector",
            "SecretKeySelector",
            "ObjectReference",
            "LocalObjectReference",
            "TypedLocalObjectReference",
            "OwnerReference",
            "SecretReference",
            "RoleRef");

    private final Map<String, Merge> lists = new HashMap<>();
    private final Set<String> atomicFields = new HashSet<>();
    private final Map<String, String> defaults = new HashMap<>();

    public ModelTraits() {
        list("ObjectMeta.ownerReferences", "uid");
        list("ObjectMeta.finalizers");
        podLists();
        podDefaults();
        atomicField("PodSpec.nodeSelector");
    }

    private void podLists() {
        for (String field : List.of(
                "containers",
                "initContainers",
                "ephemeralContainers",
                "volumes",
                "imagePullSecrets",
                "schedulingGates")) {
            list("PodSpec." + field, "name");
        }
        list("PodSpec.hostAliases", "ip");
        list("PodSpec.topologySpreadConstraints", "topologyKey", "whenUnsatisfiable");
        list("Container.env", "name");
        list("Container.volumeMounts", "mountPath");
        list("Container.volumeDevices", "devicePath");
        list("Container.ports", "containerPort", "protocol");
    }

    private void podDefaults() {
        defaultValue("PodSpec.restartPolicy", "\"Always\"");
        defaultValue("PodSpec.dnsPolicy", "\"ClusterFirst\"");
        defaultValue("PodSpec.terminationGracePeriodSeconds", "30");
        defaultValue("PodSpec.securityContext", "{}");
        defaultValue("PodSpec.schedulerName", "\"default-scheduler\"");
        defaultValue("Container.terminationMessagePath", "\"/dev/termination-log\"");
        defaultValue("Container.terminationMessagePolicy", "\"File\"");
        defaultValue("Container.resources", "{}");
        defaultValue("ContainerPort.protocol", "\"TCP\"");
        defaultValue("Probe.timeoutSeconds", "1");
        defaultValue("Probe.periodSeconds", "10");
        defaultValue("Probe.successThreshold", "1");
        defaultValue("Probe.failureThreshold", "3");
        defaultValue("HTTPGetAction.scheme", "\"HTTP\"");
        defaultValue("HTTPGetAction.path", "\"/\"");
        defaultValue("ObjectFieldSelector.apiVersion", "\"v1\"");
        for (String source : List.of("ConfigMap", "Secret", "Projected")) {
            defaultValue(source + "VolumeSource.defaultMode", "420");
        }
    }

    /**
     * Declares a list that is merged item by item.
     *
     * @param keys merge keys of the items; none for a set of scalars
     */
    public void list(String field, String... keys) {
        lists.put(field, new Merge(List.of(keys)));
    }

    /** Declares a map or struct that is replaced as a whole. */
    public void atomicField(String field) {
        atomicFields.add(field);
    }

    /** @param json default value for the field, as JSON */
    public void defaultValue(String field, String json) {
        defaults.put(field, json);
    }

    @Nullable Merge merge(String type, String field) {
        return lists.get(type + "." + field);
    }

    boolean isAtomicType(String type) {
        return ATOMIC_TYPES.contains(type);
    }

    boolean isAtomicField(String type, String field) {
        return atomicFields.contains(type + "." + field);
    }

    @Nullable String defaultOf(String type, String field) {
        return defaults.get(type + "." + field);
    }
}
