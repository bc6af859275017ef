package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Polls the credentials on its own thread, so that a slow file system delays no request. Thread-safe. */
final class CredentialReloader implements CredentialChanges, AutoCloseable {
    private static final long POLL_MILLIS = 1_000;

    private final CredentialFiles files;
    private final ChannelSecurity security;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("kv-client-credentials").factory());
    /** The requested reload that has not started yet. Rejected requests share it. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> requested = new AtomicReference<>();

    private final AtomicLong generation = new AtomicLong();
    private volatile Listener listener = unused -> {};

    interface Listener {
        /** @param newCertificate whether existing connections have an outdated client certificate */
        void onChange(boolean newCertificate);
    }

    CredentialReloader(CredentialFiles files, ChannelSecurity security) {
        this.files = files;
        this.security = security;
    }

    /** @param renewSessions replaces the sessions, which may have been opened with a previous token */
    void start(Listener onChange, Runnable renewSessions) {
        listener = onChange;
        Runnable poll = () -> {
            reload();
            if (security.tokens().beginSessionRenewal()) {
                renewSessions.run();
            }
        };
        thread.scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public long generation() {
        return generation.get() + security.tokens().switches();
    }

    @Override
    public CompletableFuture<Boolean> changedSince(long used) {
        return generation() != used
                ? CompletableFuture.completedFuture(true)
                : requestReload().thenApply(unused -> generation() != used);
    }

    private CompletableFuture<Boolean> requestReload() {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> waiting = requested.compareAndExchange(null, created);
        if (waiting != null) {
            return waiting;
        }
        try {
            thread.execute(() -> {
                requested.set(null);
                reload();
                created.complete(true);
            });
        } catch (RejectedExecutionException closed) {
            created.complete(false);
        }
        // A file system that hangs must not keep an operation from completing.
        return created.completeOnTimeout(false, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void reload() {
        Credentials before = files.credentials();
        files.readChange().ifPresent(next -> {
            if (security.update(next)) {
                listener.onChange(!next.certificate().equals(before.certificate()));
                generation.incrementAndGet();
            }
        });
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
