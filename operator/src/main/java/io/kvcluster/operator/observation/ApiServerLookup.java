package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Queries the API server. Namespace and Node lookups, including failed ones, are cached for 5 minutes because they
 * rarely change.
 */
public final class ApiServerLookup implements KubernetesLookup {
    private static final String USER_RANGE = "openshift.io/sa.scc.uid-range";
    private static final Duration CACHE_TTL = Duration.ofMinutes(5);

    private final KubernetesClient client;
    private final boolean readsNodes;
    private final InstantSource clock;
    private final Map<String, CacheEntry> cache = new ConcurrentHashMap<>();

    private record CacheEntry(Map<String, String> texts, Instant until) {}

    /** @param readsNodes false if the operator has no cluster-scoped permissions */
    public ApiServerLookup(KubernetesClient client, boolean readsNodes, InstantSource clock) {
        this.client = client;
        this.readsNodes = readsNodes;
        this.clock = clock;
    }

    @Override
    public boolean assignsUserIds(String namespace) {
        return cached(
                        "namespace " + namespace,
                        () -> Optional.ofNullable(
                                        client.namespaces().withName(namespace).get())
                                .map(found -> found.getMetadata().getAnnotations()))
                .containsKey(USER_RANGE);
    }

    @Override
    public Optional<String> nodeLabel(String node, String key) {
        return readsNodes
                ? Optional.ofNullable(cached(
                                "node " + node,
                                () -> Optional.ofNullable(
                                                client.nodes().withName(node).get())
                                        .map(found -> found.getMetadata().getLabels()))
                        .get(key))
                : Optional.empty();
    }

    /** Only the newest event counts, so a later successful pod creation clears the failure. */
    @Override
    public Optional<String> podCreationError(StatefulSet set) {
        return events(set).stream()
                .max(Comparator.comparing(ApiServerLookup::time).thenComparing(ApiServerLookup::isFailedCreate))
                .filter(ApiServerLookup::isFailedCreate)
                .map(Event::getMessage);
    }

    @Override
    public Optional<ArchiveClaim> archiveClaim(String namespace, String name) {
        return Optional.ofNullable(client.persistentVolumeClaims()
                        .inNamespace(namespace)
                        .withName(name)
                        .get())
                .map(claim -> new ArchiveClaim(
                        claim.getSpec().getAccessModes(),
                        claim.getMetadata().getDeletionTimestamp() != null,
                        (claim.getStatus() != null
                                        && "Bound".equals(claim.getStatus().getPhase()))
                                || waitsForPod(claim)));
    }

    /** The operator may not read StorageClasses, so an event is the only sign of their binding mode. */
    private boolean waitsForPod(PersistentVolumeClaim claim) {
        return events(claim).stream().anyMatch(event -> "WaitForFirstConsumer".equals(event.getReason()));
    }

    /** Returns no events if they cannot be read. */
    private List<Event> events(HasMetadata object) {
        try {
            return client.v1()
                    .events()
                    .inNamespace(object.getMetadata().getNamespace())
                    .withField("involvedObject.uid", object.getMetadata().getUid())
                    .list()
                    .getItems();
        } catch (KubernetesClientException _) {
            return List.of();
        }
    }

    private static boolean isFailedCreate(Event event) {
        return "FailedCreate".equals(event.getReason());
    }

    private static String time(Event event) {
        return event.getLastTimestamp() == null
                ? String.valueOf(event.getMetadata().getCreationTimestamp())
                : event.getLastTimestamp();
    }

    private Map<String, String> cached(String cacheKey, Supplier<Optional<Map<String, String>>> loader) {
        CacheEntry old = cache.get(cacheKey);
        if (old != null && clock.instant().isBefore(old.until())) {
            return old.texts();
        }
        CacheEntry now = new CacheEntry(load(loader), clock.instant().plus(CACHE_TTL));
        cache.put(cacheKey, now);
        return now.texts();
    }

    private static Map<String, String> load(Supplier<Optional<Map<String, String>>> loader) {
        try {
            return loader.get().orElse(Map.of());
        } catch (KubernetesClientException _) {
            return Map.of();
        }
    }
}
