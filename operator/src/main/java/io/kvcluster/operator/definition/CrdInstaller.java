package io.kvcluster.operator.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs one bundled CRD, or upgrades the installed one. A newer installed CRD is left unchanged: it came from a newer
 * operator, and fields are only ever added.
 */
public final class CrdInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(CrdInstaller.class);
    private static final String REVISION = "kvcluster.io/revision";
    /** Helm 4 prints this name when its CRD conflicts with the installed one, so the name includes the remedy. */
    private static final String MANAGER = "kvcluster-operator_run-helm-with--skip-crds";

    private static final int CONFLICT = 409;

    private final KubernetesClient client;
    private final String name;
    private final String resource;
    private final String remedy;
    private final CustomResourceDefinition bundled;
    private volatile String lastFailure = "";

    /** @param resource the class path location of the bundled CRD */
    CrdInstaller(KubernetesClient client, Class<? extends HasMetadata> type, String resource) {
        this.client = client;
        this.name = HasMetadata.getFullResourceName(type);
        this.resource = resource;
        this.remedy = remedy(type);
        this.bundled = bundled();
    }

    /** Returns the installer of the KvBackup CRD. */
    public static CrdInstaller ofBackups(KubernetesClient client) {
        return new CrdInstaller(client, KvBackup.class, KvBackup.CRD_RESOURCE);
    }

    /** Returns the remedy for a missing or outdated CRD that the operator is not permitted to write. */
    public static String remedy(Class<? extends HasMetadata> type) {
        return "let the operator update it (crd.upgrade=true in the Helm chart), or apply the chart's crds/"
                + HasMetadata.getPlural(type) + ".yaml with kubectl apply --server-side --force-conflicts";
    }

    /** Installs or upgrades the CRD if permitted. Failures are logged, not thrown. */
    public void installOrUpgrade() {
        try {
            write(read());
        } catch (KubernetesClientException e) {
            // Expected with crd.upgrade=false. The users of the CRD report that it is missing or lacks fields.
            LOG.debug("event=crd-not-read crd={} why=\"{}\"", name, e.getMessage());
        }
    }

    JsonNode bundledSchema() {
        return schema(bundled);
    }

    private void write(@Nullable CustomResourceDefinition found) {
        try {
            if (found == null) {
                client.resource(bundled).fieldManager(MANAGER).serverSideApply();
                LOG.info("event=crd-installed revision={} crd={}", revision(bundled), name);
            } else if (isOlder(found)) {
                long was = revision(found);
                CustomResourceDefinition updated = replace(found);
                LOG.info("event=crd-updated revision={} was={} crd={}", revision(bundled), was, name);
                takeOwnership(updated);
            } else if (revision(found) == revision(bundled) && !isManaged(found)) {
                takeOwnership(found);
            }
        } catch (KubernetesClientException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(lastFailure)) { // the write is retried for as long as the CRD is missing or lacks fields
                LOG.warn(
                        "event=crd-not-updated revision={} crd={} why=\"{}\" remedy=\"{}\"",
                        revision(bundled),
                        name,
                        why,
                        remedy);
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

    @Nullable CustomResourceDefinition read() {
        return client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName(name)
                .get();
    }

    /** The schema of the API version that this program uses. */
    static JsonNode schema(CustomResourceDefinition definition) {
        return definition.getSpec().getVersions().stream()
                .filter(version -> KvCluster.VERSION.equals(version.getName()))
                .map(version -> (JsonNode) SchemaFields.tree(version.getSchema().getOpenAPIV3Schema()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        definition.getMetadata().getName() + " has no version " + KvCluster.VERSION));
    }

    private static long revision(CustomResourceDefinition definition) {
        Map<String, String> annotations = definition.getMetadata().getAnnotations();
        String text = annotations == null ? null : annotations.get(REVISION);
        return text != null && text.matches("[0-9]{1,9}") ? Long.parseLong(text) : 0;
    }

    private CustomResourceDefinition bundled() {
        try (InputStream file = KvCluster.class.getResourceAsStream(resource)) {
            return Serialization.unmarshal(Objects.requireNonNull(file), CustomResourceDefinition.class);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the bundled CRD", e);
        }
    }
}
