package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A {@link KubernetesLookup} whose results are set by the test. */
public final class FakeKubernetesLookup implements KubernetesLookup {
    private final Map<String, String> zones = new HashMap<>();
    private final Map<String, String> podCreationErrors = new HashMap<>();
    private final Map<String, ArchiveClaim> archiveClaims = new HashMap<>();
    private boolean givesUserIds;

    /** Creates or replaces the PVC of an archive. */
    public FakeKubernetesLookup putArchiveClaim(String name, ArchiveClaim claim) {
        archiveClaims.put(name, claim);
        return this;
    }

    public FakeKubernetesLookup deleteArchiveClaim(String name) {
        archiveClaims.remove(name);
        return this;
    }

    @Override
    public Optional<ArchiveClaim> archiveClaim(String namespace, String name) {
        return Optional.ofNullable(archiveClaims.get(name));
    }

    /** Sets the zone of a Kubernetes node. */
    public FakeKubernetesLookup zone(String node, String zone) {
        zones.put(node, zone);
        return this;
    }

    /** Sets the error with which pod creation fails for a StatefulSet. */
    public FakeKubernetesLookup failPodCreation(String set, String why) {
        podCreationErrors.put(set, why);
        return this;
    }

    public FakeKubernetesLookup givesUserIds() {
        givesUserIds = true;
        return this;
    }

    @Override
    public boolean assignsUserIds(String namespace) {
        return givesUserIds;
    }

    @Override
    public Optional<String> nodeLabel(String node, String key) {
        return Optional.ofNullable(zones.get(node));
    }

    @Override
    public Optional<String> podCreationError(StatefulSet set) {
        return Optional.ofNullable(podCreationErrors.get(set.getMetadata().getName()));
    }
}
