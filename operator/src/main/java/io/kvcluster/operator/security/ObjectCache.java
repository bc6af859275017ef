package io.kvcluster.operator.security;

import com.google.common.collect.Comparators;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Secrets and ConfigMaps of one cluster, as last read or written. They are read about once a minute instead of being
 * watched, because a watch needs permission to list every Secret.
 */
final class ObjectCache {
    static final Duration READ_INTERVAL = Duration.ofMinutes(1);
    static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private static final List<Part<?>> PARTS = List.of(Part.CA, Part.NODE, Part.ADMIN, Part.TRUST);

    private final ObjectStore store;
    private final Map<Part<?>, Slot<?>> slots = new HashMap<>();
    private final Map<Part<?>, Slot.Obstacle> failures = new HashMap<>();
    private References references = References.NONE;
    private Optional<NodeSecret> lastNode = Optional.empty();
    private Set<String> tokenSecrets = Set.of();
    private Optional<Instant> readAt = Optional.empty();
    private Instant tokensReadAt = Instant.EPOCH;
    private @Nullable Long generation;

    ObjectCache(ObjectStore store) {
        this.store = store;
    }

    /** @param urgent whether a problem affects the pods, so that its repair should be noticed quickly */
    boolean isStale(KvCluster cluster, Instant now, boolean urgent) {
        boolean retry = urgent
                || !references.problems().isEmpty()
                || obstacles().stream().anyMatch(obstacle -> !obstacle.permanent());
        return !Objects.equals(generation, cluster.getMetadata().getGeneration())
                || readAt.filter(at ->
                                Duration.between(at, now).abs().compareTo(retry ? RETRY_INTERVAL : READ_INTERVAL) < 0)
                        .isEmpty();
    }

    /** Reads all objects except the tokens, and allows the failed writes again. */
    void read(KvCluster cluster, Optional<KvClusterSpec> spec, Instant now) {
        readAt = Optional.of(now);
        generation = cluster.getMetadata().getGeneration();
        failures.clear();
        for (Part<?> part : PARTS) {
            try {
                slots.put(part, part.read(store, cluster));
            } catch (ObjectStore.Failure e) {
                // The content that was read before stays in use, but is not written until it can be read again.
                if (slot(part).content().isPresent()) {
                    failures.put(part, new Slot.Obstacle(e.text(), e.isRefusal()));
                } else {
                    slots.put(part, Slot.blocked(e.text(), e.isRefusal()));
                }
            }
        }
        references = spec.map(
                        present -> References.read(store, cluster.getMetadata().getNamespace(), present, now))
                .orElse(References.NONE);
        rememberNode();
    }

    /** Clients may load a changed token at any time, so it is read more often: each second one Secret on average. */
    boolean areTokensStale(Instant now) {
        Duration interval = Comparators.max(RETRY_INTERVAL, Duration.ofSeconds(tokenSecrets.size()));
        return Duration.between(tokensReadAt, now).abs().compareTo(interval) >= 0;
    }

    /** Reads the Secrets that access rules name, and forgets all others. */
    void readTokens(KvCluster cluster, Set<String> names, Instant now) {
        tokensReadAt = now;
        tokenSecrets.forEach(name -> {
            slots.remove(Part.token(name));
            failures.remove(Part.token(name));
        });
        tokenSecrets = Set.copyOf(names);
        for (String name : names) {
            Part<TokenFiles> part = Part.token(name);
            try {
                slots.put(part, part.read(store, cluster));
            } catch (ObjectStore.Failure e) {
                slots.put(part, Slot.blocked(e.text(), e.isRefusal()));
            }
        }
    }

    /** By the name of the Secret. A failed write is the obstacle of its slot. */
    SortedMap<String, Slot<TokenFiles>> tokens() {
        SortedMap<String, Slot<TokenFiles>> tokens = new TreeMap<>();
        for (String name : tokenSecrets) {
            Slot<TokenFiles> slot = slot(Part.token(name));
            Slot.Obstacle failure = failures.get(Part.token(name));
            tokens.put(name, failure == null ? slot : slot.with(failure));
        }
        return tokens;
    }

    /** Returns whether the write succeeded. A failed object is not written again before the next {@link #read}. */
    <T> boolean write(Situation situation, Write<T> write) {
        try {
            slots.put(
                    write.part(),
                    write.part()
                            .write(
                                    store,
                                    situation.cluster(),
                                    situation.commonEntries(),
                                    slot(write.part()),
                                    write.content()));
            rememberNode();
            return true;
        } catch (ObjectStore.Failure e) {
            failures.put(write.part(), new Slot.Obstacle(e.text(), e.isRefusal()));
            return false;
        }
    }

    @SuppressWarnings("unchecked") // Each slot was created by its part.
    <T> Slot<T> slot(Part<T> part) {
        return (Slot<T>) slots.getOrDefault(part, Slot.blocked("", true));
    }

    Set<Part<?>> failed() {
        return Set.copyOf(failures.keySet());
    }

    List<Slot.Obstacle> obstacles() {
        return PARTS.stream()
                .filter(slots::containsKey)
                .flatMap(part -> slot(part).obstacle().or(() -> Optional.ofNullable(failures.get(part))).stream())
                .toList();
    }

    References references() {
        return references;
    }

    Optional<NodeSecret> lastNode() {
        return lastNode;
    }

    private void rememberNode() {
        slot(Part.NODE).content().ifPresent(secret -> lastNode = Optional.of(secret));
    }
}
