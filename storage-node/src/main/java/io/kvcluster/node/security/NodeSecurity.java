package io.kvcluster.node.security;

import io.kvcluster.security.SecurityVolume;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The security volume in use. A node either has one from its start, or never has one. */
public final class NodeSecurity {
    private final List<Consumer<SecurityVolume>> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable SecurityVolume current;

    private NodeSecurity(@Nullable SecurityVolume current) {
        this.current = current;
    }

    /** For a node without a security volume, which uses plaintext and does not check callers. */
    public static NodeSecurity none() {
        return new NodeSecurity(null);
    }

    public static NodeSecurity of(SecurityVolume first) {
        return new NodeSecurity(first);
    }

    /** Returns the newest volume that all listeners have applied. Thread-safe. */
    public Optional<SecurityVolume> current() {
        return Optional.ofNullable(current);
    }

    /**
     * Calls the listener with the current volume, if there is one, and with each later one. Later calls come from the
     * thread that calls {@link #adopt}, which may block. Do not call concurrently with {@link #adopt}.
     */
    public void listen(Consumer<SecurityVolume> listener) {
        listeners.add(listener);
        current().ifPresent(listener);
    }

    /** Returns a thread-safe supplier of a value that is computed once per volume, such as a TLS context. */
    public <T> Supplier<Optional<T>> derive(Function<SecurityVolume, T> compute) {
        AtomicReference<Optional<T>> derived = new AtomicReference<>(Optional.empty());
        listen(volume -> derived.set(Optional.of(compute.apply(volume))));
        return () -> Objects.requireNonNull(derived.get());
    }

    /** Replaces the volume. Call from one thread at a time. */
    public void adopt(SecurityVolume next) {
        if (current == null) {
            throw new IllegalStateException("the node was started without a security volume");
        }
        listeners.forEach(listener -> listener.accept(next));
        current = next;
    }
}
