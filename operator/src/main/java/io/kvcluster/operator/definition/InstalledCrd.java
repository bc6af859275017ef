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
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the installed CRD in step with the bundled one. A newer installed CRD is left unchanged: it came from a newer
 * operator, and fields are only ever added.
 */
public final class InstalledCrd {
    public static final String NAME = "kvclusters." + KvCluster.GROUP;
    /** The remedy when the operator is not permitted to update the CRD. */
    public static final String REMEDY =
            "let the operator update it (crd.upgrade=true in the Helm chart), or apply the chart's"
                    + " crds/kvclusters.yaml with kubectl apply --server-side --force-conflicts";

    private static final Logger LOG = LoggerFactory.getLogger(InstalledCrd.class);
    private static final String REVISION = "kvcluster.io/revision";
    /** Helm 4 prints this name when its CRD conflicts with the installed one, so the name includes the remedy. */
    private static final String MANAGER = "kvcluster-operator_run-helm-with--skip-crds";

    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;
    /** How long the schema of an outdated CRD is cached. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final InstantSource clock;
    private final CustomResourceDefinition bundled = bundled();
    private volatile ServedSchema served;
    private volatile String lastFailure = "";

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
        this.served = compareWithBundled(schema(bundled));
    }

    /** Installs or upgrades the CRD if permitted, then reads the resulting schema. */
    public void installOrUpgrade() {
        try {
            write(read());
        } catch (KubernetesClientException e) {
            // Expected with crd.upgrade=false. If the CRD lacks fields, that is logged below.
            LOG.debug("event=crd-not-read why=\"{}\"", e.getMessage());
        }
        List<String> before = served.lacking();
        refresh();
        if (!served.lacking().isEmpty() && !served.lacking().equals(before)) {
            LOG.warn("event=crd-older lacking={} remedy=\"{}\"", served.lacking(), REMEDY);
        }
    }

    private void write(@Nullable CustomResourceDefinition found) {
        try {
            if (found == null) {
                client.resource(bundled).fieldManager(MANAGER).serverSideApply();
                LOG.info("event=crd-installed revision={}", revision(bundled));
            } else if (isOlder(found)) {
                long was = revision(found);
                CustomResourceDefinition updated = replace(found);
                LOG.info("event=crd-updated revision={} was={}", revision(bundled), was);
                takeOwnership(updated);
            } else if (revision(found) == revision(bundled) && !isManaged(found)) {
                takeOwnership(found);
            }
        } catch (KubernetesClientException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(lastFailure)) { // the write is retried for as long as the CRD lacks fields
                LOG.warn("event=crd-not-updated revision={} why=\"{}\" remedy=\"{}\"", revision(bundled), why, REMEDY);
            }
            lastFailure = why;
        }
    }

    /**
     * Becomes a field manager of the CRD without changing it. Helm 4 applies the chart's CRD at every install, and would silently
     * downgrade a CRD that only Helm manages.
     */
    private void takeOwnership(CustomResourceDefinition found) {
        CustomResourceDefinition same = bundled();
        same.getMetadata().setResourceVersion(found.getMetadata().getResourceVersion());
        try {
            client.resource(same).fieldManager(MANAGER).serverSideApply();
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT) {
                throw e;
            }
            // Another replica wrote first, or an administrator has edited the CRD.
            LOG.info("event=crd-not-owned why=\"{}\"", e.getMessage());
        }
    }

    private static boolean isManaged(CustomResourceDefinition found) {
        return found.getMetadata().getManagedFields().stream().anyMatch(entry -> MANAGER.equals(entry.getManager()));
    }

    /** Replaces the CRD by PUT. Server-side apply would keep validation rules that another field manager owns. */
    private CustomResourceDefinition replace(CustomResourceDefinition found) {
        Map<String, String> annotations = new HashMap<>(
                Objects.requireNonNullElse(found.getMetadata().getAnnotations(), Map.<String, String>of()));
        annotations.put(REVISION, Long.toString(revision(bundled)));
        found.getMetadata().setAnnotations(annotations);
        found.setSpec(bundled.getSpec());
        return client.resource(found).update();
    }

    private boolean isOlder(CustomResourceDefinition found) {
        return revision(found) < revision(bundled)
                || revision(found) == revision(bundled)
                        && !SchemaFields.missing(schema(found), schema(bundled)).isEmpty();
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
        ObjectNode tree = tree(cluster);
        tree.set("status", withDeclaredFields(cluster.getStatus()));
        return Serialization.unmarshal(tree.toString(), GenericKubernetesResource.class);
    }

    private JsonNode withDeclaredFields(KvClusterStatus status) {
        return SchemaFields.prune(tree(status), served.status());
    }

    private ServedSchema compareWithBundled(JsonNode schema) {
        return new ServedSchema(
                clock.instant(),
                schema.path("properties").path("status"),
                SchemaFields.missing(schema, schema(bundled)));
    }

    /**
     * Reads the installed schema. Without permission to read CRDs, uses the API server's OpenAPI document, which can
     * lag.
     */
    private JsonNode schema() {
        try {
            CustomResourceDefinition found = read();
            return found == null ? schema(bundled) : schema(found);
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
                .orElseGet(() -> schema(bundled));
    }

    private @Nullable CustomResourceDefinition read() {
        return client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName(NAME)
                .get();
    }

    /** The schema of the API version that this program uses. */
    private static JsonNode schema(CustomResourceDefinition definition) {
        return definition.getSpec().getVersions().stream()
                .filter(version -> KvCluster.VERSION.equals(version.getName()))
                .map(version -> (JsonNode) tree(version.getSchema().getOpenAPIV3Schema()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(NAME + " has no version " + KvCluster.VERSION));
    }

    private static long revision(CustomResourceDefinition definition) {
        Map<String, String> annotations = definition.getMetadata().getAnnotations();
        String text = annotations == null ? null : annotations.get(REVISION);
        return text != null && text.matches("[0-9]{1,9}") ? Long.parseLong(text) : 0;
    }

    private static ObjectNode tree(Object value) {
        return Serialization.unmarshal(Serialization.asJson(value), ObjectNode.class);
    }

    private static CustomResourceDefinition bundled() {
        try (InputStream file = KvCluster.class.getResourceAsStream(KvCluster.CRD_RESOURCE)) {
            return Serialization.unmarshal(Objects.requireNonNull(file), CustomResourceDefinition.class);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the bundled CRD", e);
        }
    }
}
