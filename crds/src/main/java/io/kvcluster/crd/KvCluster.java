package io.kvcluster.crd;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Singular;
import io.fabric8.kubernetes.model.annotation.Version;
import org.jspecify.annotations.Nullable;

/** A replicated key-value store: its storage pods, their volumes, and the ring that assigns keys to them. */
@Group(KvCluster.GROUP)
@Version(KvCluster.VERSION)
@Kind(KvCluster.KIND)
@Plural("kvclusters")
@Singular("kvcluster")
@ShortNames("kvc")
@Categories("kv") // Not in the category "all", because "kubectl delete all --all" would delete the cluster.
@ValidationRule(
        value = "size(self.metadata.name) <= 30",
        message = "metadata.name may have at most 30 characters, because pod and PVC names are derived from it")
@ValidationRule(
        value = "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        message = "metadata.name must start with a letter, end with a letter or digit and consist of a-z, 0-9 and -,"
                + " because Service names are derived from it")
// The status shows whether a removal of spec.link is still unconfirmed, in which case it can be reverted.
@ValidationRule(
        value = "!has(self.spec.link) || self.spec.link.role != 'Secondary'"
                + " || (has(oldSelf.spec.link) && oldSelf.spec.link.role == 'Secondary')"
                + " || (has(oldSelf.status) && has(oldSelf.status.link) && oldSelf.status.link.role == 'Secondary')",
        fieldPath = ".spec.link",
        reason = "FieldValueForbidden",
        message =
                "spec.link.role can be Secondary only when the cluster is created, because a secondary must start empty")
@ValidationRule(
        value = "!has(self.spec.storage) || !has(oldSelf.spec.storage) || !isQuantity(string(self.spec.storage.size))"
                + " || quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.spec.storage.size))) >= 0"
                + " || (has(oldSelf.status) && has(oldSelf.status.volumeSize)"
                + " && quantity(string(self.spec.storage.size)).compareTo(quantity(oldSelf.status.volumeSize)) >= 0)",
        fieldPath = ".spec.storage.size",
        reason = "FieldValueForbidden",
        message = "spec.storage.size may only grow, or return to status.volumeSize",
        messageExpression = "'spec.storage.size may only grow: it was ' + string(oldSelf.spec.storage.size)"
                + " + ' and cannot become ' + string(self.spec.storage.size)")
@AdditionalPrinterColumn(name = "READY", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.ready")
@AdditionalPrinterColumn(name = "RF", type = AdditionalPrinterColumn.Type.INTEGER, jsonPath = ".spec.replicationFactor")
@AdditionalPrinterColumn(name = "R/W", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.quorums")
@AdditionalPrinterColumn(name = "MODE", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".spec.mode")
@AdditionalPrinterColumn(name = "LEADER", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.leader")
@AdditionalPrinterColumn(name = "EPOCH", type = AdditionalPrinterColumn.Type.INTEGER, jsonPath = ".status.ring.epoch")
@AdditionalPrinterColumn(
        name = "AVAILABLE",
        type = AdditionalPrinterColumn.Type.STRING,
        jsonPath = ".status.conditions[?(@.type==\"Available\")].status")
@AdditionalPrinterColumn(
        name = "DEGRADED",
        type = AdditionalPrinterColumn.Type.STRING,
        jsonPath = ".status.conditions[?(@.type==\"Degraded\")].status")
@AdditionalPrinterColumn(
        name = "AGE",
        type = AdditionalPrinterColumn.Type.DATE,
        jsonPath = ".metadata.creationTimestamp")
@AdditionalPrinterColumn(name = "PHASE", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.phase")
@AdditionalPrinterColumn(name = "BACKUP", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.backupState")
@AdditionalPrinterColumn(
        name = "UNDER-REPLICATED",
        type = AdditionalPrinterColumn.Type.INTEGER,
        jsonPath = ".status.ring.underReplicatedPartitions",
        priority = 1)
@AdditionalPrinterColumn(
        name = "VERSION",
        type = AdditionalPrinterColumn.Type.STRING,
        jsonPath = ".status.version",
        priority = 1)
public final class KvCluster extends CustomResource<KvClusterSpec, KvClusterStatus> implements Namespaced {
    public static final String GROUP = "kvcluster.io";
    public static final String VERSION = "v1beta1";
    public static final String KIND = "KvCluster";

    /** Class path location of the generated CRD. */
    public static final String CRD_RESOURCE = "/io/kvcluster/crd/kvclusters.kvcluster.io-v1.yml";

    private static final long serialVersionUID = 1;

    // Records have no no-argument constructor, so spec and status are null until they are set or deserialized.
    @Override
    protected @Nullable KvClusterSpec initSpec() {
        return null;
    }

    @Override
    protected @Nullable KvClusterStatus initStatus() {
        return null;
    }
}
