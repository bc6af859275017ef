package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.kvcluster.crd.KvBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the KvBackups of one namespace, or of all. While the CRD or a permission is missing, it tries again
 * periodically. One thread calls {@link #refresh}; any thread may read.
 */
final class BackupCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupCache.class);
    /** The delay between attempts, and the time that a broken watch gets to reconnect. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(20);

    private final KubernetesClient client;
    private final Optional<String> namespace;
    private final Runnable installCrd;
    private volatile @Nullable SharedIndexInformer<KvBackup> informer;
    private volatile Listing failure = new Listing.Failed("the operator is starting");
    private Instant nextAttempt = Instant.MIN;

    /** @param namespace empty for all namespaces */
    BackupCache(KubernetesClient client, Optional<String> namespace, Runnable installCrd) {
        this.client = client;
        this.namespace = namespace;
        this.installCrd = installCrd;
    }

    boolean covers(String other) {
        return namespace.map(other::equals).orElse(true);
    }

    Listing listing() {
        SharedIndexInformer<KvBackup> current = informer;
        return current == null ? failure : new Listing.Listed(current.getStore().list());
    }

    /** Starts the watch, or replaces one that stays broken. Blocks until the cache has synced or the attempt fails. */
    void refresh(Instant now) throws InterruptedException {
        SharedIndexInformer<KvBackup> before = informer;
        if (before != null && before.isWatching()) {
            nextAttempt = now.plus(RETRY_INTERVAL);
        } else if (!now.isBefore(nextAttempt)) {
            nextAttempt = now.plus(RETRY_INTERVAL);
            informer = start();
            if (before != null) {
                before.stop();
            }
        }
    }

    private @Nullable SharedIndexInformer<KvBackup> start() throws InterruptedException {
        var all = client.resources(KvBackup.class);
        var watched = namespace.isPresent() ? all.inNamespace(namespace.get()) : all.inAnyNamespace();
        try {
            // An informer would log a stack trace for each attempt.
            watched.list(new ListOptionsBuilder().withLimit(1L).build());
        } catch (KubernetesClientException e) {
            unavailable(ApiBackupStore.failure(e));
            return null;
        }
        SharedIndexInformer<KvBackup> started = watched.runnableInformer(0);
        try {
            started.start().toCompletableFuture().get(SYNC_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return started;
        } catch (ExecutionException | TimeoutException e) {
            started.stop();
            unavailable(
                    e.getCause() instanceof KubernetesClientException cause
                            ? ApiBackupStore.failure(cause)
                            : new Listing.Failed("the watch did not start"));
            return null;
        } catch (InterruptedException e) {
            started.stop();
            throw e;
        }
    }

    private void unavailable(Listing result) {
        if (informer != null || !result.equals(failure)) {
            String why = result instanceof Listing.Failed(String cause) ? cause : "the KvBackup CRD is not installed";
            LOG.warn("event=backups-not-watched namespace={} why=\"{}\"", namespace.orElse("*"), why);
        }
        failure = result;
        if (result instanceof Listing.NoDefinition) {
            installCrd.run();
        }
    }

    @Override
    public void close() {
        SharedIndexInformer<KvBackup> current = informer;
        if (current != null) {
            current.stop();
        }
    }
}
