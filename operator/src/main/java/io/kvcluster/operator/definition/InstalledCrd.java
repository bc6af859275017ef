package io.kvcluster.operator.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the KvCluster CRD up to date, and adapts the status to an installed CRD that is older than the operator. */
public final class InstalledCrd {
    public static final String NAME = "kvclusters." + KvCluster.GROUP;
    /** The remedy when the operator is not permitted to update the CRD. */
    public static final String REMEDY = CrdInstaller.remedy(KvCluster.class);

    private static final Logger LOG = LoggerFactory.getLogger(InstalledCrd.class);
    private static final int FORBIDDEN = 403;
    /** How long the schema of an outdated CRD is cached. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final InstantSource clock;
    private final CrdInstaller installer;
    private volatile ServedSchema served;

    /**
     * The installed schema as last read.
     *
     * @param status the schema of the status field
     * @param lacking fields that only the bundled CRD declares
     */
    private record ServedSchema(Instant at, JsonNode status, List<String> lacking) {}

    public InstalledCrd(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
        this.installer = new CrdInstaller(client, KvCluster.class, KvCluster.CRD_RESOURCE);
        this.served = compareWithBundled(installer.bundledSchema());
    }

    /** Installs or upgrades the CRD if permitted, then reads the resulting schema. */
    public void installOrUpgrade() {
        installer.installOrUpgrade();
        List<String> before = served.lacking();
        refresh();
        if (!served.lacking().isEmpty() && !served.lacking().equals(before)) {
            LOG.warn("event=crd-older lacking={} remedy=\"{}\"", served.lacking(), REMEDY);
        }
    }

    /**
     * Returns the fields that the installed CRD lacks, such as status.operation. While any are missing, retries the
     * upgrade periodically in case permission has been granted.
     */
    public List<String> missingFields() {
        if (!served.lacking().isEmpty() && served.at().plus(REFRESH_INTERVAL).isBefore(clock.instant())) {
            installOrUpgrade();
        }
        return served.lacking();
    }

    /** Rereads the schema. Call this after the API server rejects a field, because the CRD may have been downgraded. */
    public void refresh() {
        try {
            served = compareWithBundled(schema());
        } catch (KubernetesClientException e) {
            LOG.debug("event=crd-not-read why=\"{}\"", e.getMessage());
        }
    }

    /** Returns whether two statuses are equal in the fields that the installed CRD declares. */
    public boolean isSame(KvClusterStatus one, @Nullable KvClusterStatus other) {
        return one.equals(other)
                || other != null
                        && !served.lacking().isEmpty()
                        && withDeclaredFields(one).equals(withDeclaredFields(other));
    }

    /** Returns the cluster without undeclared status fields, which server-side apply would reject. */
    public GenericKubernetesResource withDeclaredFields(KvCluster cluster) {
        ObjectNode tree = SchemaFields.tree(cluster);
        tree.set("status", withDeclaredFields(cluster.getStatus()));
        return Serialization.unmarshal(tree.toString(), GenericKubernetesResource.class);
    }

    private JsonNode withDeclaredFields(KvClusterStatus status) {
        return SchemaFields.prune(SchemaFields.tree(status), served.status());
    }

    private ServedSchema compareWithBundled(JsonNode schema) {
        return new ServedSchema(
                clock.instant(),
                schema.path("properties").path("status"),
                SchemaFields.missing(schema, installer.bundledSchema()));
    }

    /**
     * Reads the installed schema. Without permission to read CRDs, uses the API server's OpenAPI document, which can
     * lag.
     */
    private JsonNode schema() {
        try {
            CustomResourceDefinition found = installer.read();
            return found == null ? installer.bundledSchema() : CrdInstaller.schema(found);
        } catch (KubernetesClientException e) {
            if (e.getCode() != FORBIDDEN) {
                throw e;
            }
        }
        String document = client.raw("/openapi/v3/apis/" + KvCluster.GROUP + "/" + KvCluster.VERSION);
        JsonNode schemas = Serialization.unmarshal(Objects.requireNonNullElse(document, "{}"), ObjectNode.class)
                .path("components")
                .path("schemas");
        return schemas.properties().stream()
                .filter(schema -> schema.getKey().endsWith("." + KvCluster.KIND))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(installer::bundledSchema);
    }
}
