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

/** A named recovery point of a KvCluster that is verified and protected from retention. */
@Group(KvCluster.GROUP)
@Version(KvCluster.VERSION)
@Kind(KvBackup.KIND)
@Plural("kvbackups")
@Singular("kvbackup")
@ShortNames("kvb")
@Categories("kv")
@ValidationRule(
        value = "size(self.metadata.name) <= 63",
        message = "metadata.name may have at most 63 characters, because it names an object in the archive")
@AdditionalPrinterColumn(name = "CLUSTER", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(name = "STATE", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.state")
@AdditionalPrinterColumn(name = "TIME", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.time")
@AdditionalPrinterColumn(name = "SIZE", type = AdditionalPrinterColumn.Type.STRING, jsonPath = ".status.size")
@AdditionalPrinterColumn(
        name = "AGE",
        type = AdditionalPrinterColumn.Type.DATE,
        jsonPath = ".metadata.creationTimestamp")
@AdditionalPrinterColumn(
        name = "EXPIRES",
        type = AdditionalPrinterColumn.Type.STRING,
        jsonPath = ".status.expires",
        priority = 1)
@AdditionalPrinterColumn(
        name = "MESSAGE",
        type = AdditionalPrinterColumn.Type.STRING,
        jsonPath = ".status.message",
        priority = 1)
public final class KvBackup extends CustomResource<KvBackupSpec, KvBackupStatus> implements Namespaced {
    public static final String KIND = "KvBackup";

    /** Class path location of the generated CRD. */
    public static final String CRD_RESOURCE = "/io/kvcluster/crd/kvbackups.kvcluster.io-v1.yml";

    private static final long serialVersionUID = 1;

    // Records have no no-argument constructor, so spec and status are null until they are set or deserialized.
    @Override
    protected @Nullable KvBackupSpec initSpec() {
        return null;
    }

    @Override
    protected @Nullable KvBackupStatus initStatus() {
        return null;
    }
}
