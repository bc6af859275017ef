package io.kvcluster.operator.resources;

import java.util.LinkedHashMap;
import java.util.Map;

/** Label and annotation keys. Selectors use only kvcluster.io labels; app.kubernetes.io labels are informational. */
public final class Labels {
    public static final String CLUSTER = "kvcluster.io/cluster";
    public static final String COMPONENT = "kvcluster.io/component";
    public static final String ZONE = "kvcluster.io/zone";
    /** KvBackup label: the name of the cluster whose schedule created the backup. */
    public static final String SCHEDULE = "kvcluster.io/schedule";
    /** PVC label: the ID of the cluster whose data the volume holds. It outlives the KvCluster. */
    public static final String CLUSTER_ID = "kvcluster.io/cluster-id";
    /** PVC label: the ID of a store that reported that it holds no data. Ignored while the store is a ring member. */
    public static final String DRAINED = "kvcluster.io/drained";
    /** PVC label: the volume must not be used until an administrator removes this label. */
    public static final String QUARANTINED = "kvcluster.io/quarantined";

    /** Annotation: the hash of the desired object. A change triggers an apply, which removes obsolete fields. */
    public static final String DESIRED_HASH = "kvcluster.io/desired-hash";
    /** Annotation: the fingerprint of an object after admission control, which prevents repeated writes. */
    public static final String ADMITTED = "kvcluster.io/admitted";
    /** Annotation: the entries that spec.commonMetadata added to an object, so that they can be removed later. */
    static final String COMMON_METADATA = "kvcluster.io/common-metadata";

    /** Annotation set by an administrator: the named KvCluster may adopt this orphaned object. */
    public static final String ADOPT = "kvcluster.io/adopt";
    /**
     * Pod annotation: the hash of the spec fields that affect pods. A pod with a different hash is outdated. Operator
     * upgrades do not change it.
     */
    public static final String POD_HASH = "kvcluster.io/pod-hash";

    /** Pod annotation: the hash of the pod's backup settings. Absent if it has none. */
    public static final String BACKUP_HASH = "kvcluster.io/backup-hash";

    /** Pod annotation: the hash of the location from which the pod can restore. Absent if it has none. */
    static final String RESTORE_HASH = "kvcluster.io/restore-hash";
    /** Pod template annotation set by kubectl rollout restart. */
    public static final String RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
    /** In {@code spec.podTemplate}, set by kubectl kv restart. A new value replaces every pod. */
    static final String RESTART_REQUEST = "kvcluster.io/restarted-at";

    /** KvCluster annotation: the last valid spec. */
    public static final String LAST_VALID_SPEC = "kvcluster.io/last-valid-spec";

    /**
     * KvCluster annotation set by an administrator: the store with this ID is permanently lost and must be replaced.
     */
    public static final String REPLACE_STORE = "kvcluster.io/replace-store";
    /**
     * KvCluster annotation set by an administrator: confirms a forced recovery, as {@code EPOCH} or {@code
     * EPOCH:MEMBER,MEMBER}.
     */
    public static final String FORCE_RECOVERY = "kvcluster.io/force-recovery";
    /** KvCluster annotation set by an administrator: each new value starts a retention run. */
    public static final String APPLY_RETENTION = "kvcluster.io/apply-retention";
    /** Ring ConfigMap annotation: the times of recent member replacements. */
    public static final String REPLACEMENT_TIMES = "kvcluster.io/given-up";

    public static final String NODE = "node";
    public static final String OPERATOR = "operator";
    public static final String MANAGER = "kvcluster-operator";

    private Labels() {}

    /** The labels of every object that belongs to a cluster. */
    public static Map<String, String> of(String cluster) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("app.kubernetes.io/name", "kvcluster");
        labels.put("app.kubernetes.io/instance", cluster);
        labels.put("app.kubernetes.io/component", "storage-node");
        labels.put("app.kubernetes.io/managed-by", MANAGER);
        labels.put(CLUSTER, cluster);
        labels.put(COMPONENT, NODE);
        return labels;
    }

    public static Map<String, String> of(String cluster, String zone) {
        Map<String, String> labels = of(cluster);
        if (!zone.isEmpty()) {
            labels.put(ZONE, zone);
        }
        return labels;
    }

    /** Returns whether the operator reserves this label or annotation key. */
    public static boolean isOwn(String key) {
        return key.startsWith("kvcluster.io/") || of("").containsKey(key);
    }

    /** Selects the storage pods of a cluster. */
    public static Map<String, String> selector(String cluster) {
        Map<String, String> selector = new LinkedHashMap<>();
        selector.put(CLUSTER, cluster);
        selector.put(COMPONENT, NODE);
        return selector;
    }

    static Map<String, String> selector(String cluster, String zone) {
        Map<String, String> selector = selector(cluster);
        if (!zone.isEmpty()) {
            selector.put(ZONE, zone);
        }
        return selector;
    }

    /** Returns the pod selector in string form. */
    public static String selectorText(String cluster) {
        return CLUSTER + "=" + cluster + "," + COMPONENT + "=" + NODE;
    }
}
