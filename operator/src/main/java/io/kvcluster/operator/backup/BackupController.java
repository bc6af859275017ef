package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.operator.definition.CrdInstaller;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.observation.LatestReconciliations;
import io.kvcluster.operator.observation.LatestReconciliations.Reconciliation;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.resources.ClusterKey;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles every cluster that has an archive or a KvBackup once a second. Each reconciliation has its own thread,
 * because calls to nodes block. Thread-safe.
 */
public final class BackupController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupController.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final BackupStore store;
    private final List<BackupCache> caches;
    private final NodeAdmin nodes;
    private final LatestReconciliations reconciliations;
    private final BackupMetrics metrics;
    private final InstantSource clock;
    private final BooleanSupplier holdsLease;
    private final Map<ClusterKey, Worker> workers = new ConcurrentHashMap<>();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("backup").factory());
    private volatile Consumer<ClusterKey> listener = _ -> {};

    /**
     * @param namespaces the watched namespaces; empty for all
     * @param holdsLease whether this replica still holds the lease; checked before writes and calls to nodes
     */
    public BackupController(
            KubernetesClient client,
            Set<String> namespaces,
            CrdInstaller crd,
            NodeAdmin nodes,
            LatestReconciliations reconciliations,
            PrometheusRegistry registry,
            InstantSource clock,
            BooleanSupplier holdsLease) {
        this.store = new ApiBackupStore(client);
        this.caches = (namespaces.isEmpty()
                        ? Stream.of(Optional.<String>empty())
                        : namespaces.stream().map(Optional::of))
                .map(namespace -> new BackupCache(client, namespace, crd::installOrUpgrade))
                .toList();
        this.nodes = nodes;
        this.reconciliations = reconciliations;
        this.metrics = new BackupMetrics(registry);
        this.clock = clock;
        this.holdsLease = holdsLease;
    }

    /** Starts the threads. They work while {@code active} reports that this replica leads and reconciles clusters. */
    public void start(BooleanSupplier active) {
        for (BackupCache cache : caches) {
            threads.execute(() -> run(cache, active));
        }
    }

    /** Sets the function that is called when the report of a cluster has changed. */
    public void listen(Consumer<ClusterKey> changed) {
        listener = changed;
    }

    /**
     * Returns the cluster's part of the status. Until the controller has reconciled it, that is the stored status. Call
     * with every observation, because the recovery window is derived from them.
     */
    public BackupReport report(Observation observation) {
        Backup spec = observation.spec().backup();
        if (spec == null) {
            return new BackupReport(null, List.of());
        }
        Optional<Worker> worker = worker(observation);
        Optional<BackupReport> report = worker.map(found -> found.report);
        BackupStatus partial = report.map(BackupReport::status).orElseGet(() -> History.storedStatus(observation));
        BackupStatus status = worker.map(found -> found.window.update(observation, spec, partial))
                .orElse(partial);
        // Server-side apply can turn an object without fields into null, which the schema rejects.
        return new BackupReport(
                BackupStatus.EMPTY.equals(status) ? null : status,
                report.map(BackupReport::warnings).orElse(List.of()));
    }

    /** Returns the end of a cluster's recovery window, which the status follows only once a minute. */
    public Optional<Instant> latestRecoveryTime(Observation observation) {
        return worker(observation).flatMap(worker -> worker.window.end());
    }

    private Optional<Worker> worker(Observation observation) {
        return Optional.ofNullable(workers.get(observation.key()))
                .filter(worker -> worker.identity.equals(identity(Optional.of(observation))));
    }

    /** Returns the cached KvBackups of a cluster, newest first. The caller must not modify them. */
    public List<KvBackup> backups(ClusterKey cluster) {
        return caches.stream()
                .filter(cache -> cache.covers(cluster.namespace()))
                .flatMap(cache -> cache.listing().of(cluster).reversed().stream())
                .map(Request::object)
                .toList();
    }

    private void run(BackupCache cache, BooleanSupplier active) {
        try (cache) {
            while (!threads.isShutdown()) {
                try {
                    if (active.getAsBoolean()) {
                        cache.refresh(clock.instant());
                        reconcileAll(cache);
                    }
                } catch (RuntimeException e) {
                    logFailure("*", e);
                }
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void reconcileAll(BackupCache cache) {
        Listing listing = cache.listing();
        Map<ClusterKey, Reconciliation> latest = reconciliations.latest();
        Map<ClusterKey, List<KvBackup>> byCluster = new HashMap<>();
        if (listing instanceof Listing.Listed(List<KvBackup> all)) {
            byCluster.putAll(all.stream().collect(Collectors.groupingBy(backup -> new Request(backup).cluster())));
        }
        latest.forEach((key, found) -> {
            if (cache.covers(key.namespace())
                    && found.observation().map(seen -> seen.spec().backup()).isPresent()) {
                byCluster.putIfAbsent(key, List.of());
            }
        });
        workers.forEach((key, worker) -> {
            if (cache.covers(key.namespace()) && !byCluster.containsKey(key) && !worker.busy.get()) {
                workers.remove(key);
                metrics.forget(key);
            }
        });
        byCluster.forEach((key, own) -> reconcile(
                key,
                Optional.ofNullable(latest.get(key)),
                listing instanceof Listing.Listed ? new Listing.Listed(own) : listing));
    }

    private void reconcile(ClusterKey key, Optional<Reconciliation> latest, Listing listing) {
        Worker before = workers.get(key);
        if (before != null && before.busy.get()) {
            return;
        }
        Optional<Observation> observation = latest.flatMap(Reconciliation::observation);
        Worker worker =
                before != null && before.identity.equals(identity(observation)) ? before : new Worker(key, observation);
        workers.put(key, worker);
        worker.busy.set(true);
        threads.execute(() -> worker.reconcile(latest, listing));
    }

    /** A worker's state applies to one KvCluster object and one {@link History}. It is discarded when either changes. */
    private static String identity(Optional<Observation> observation) {
        return observation
                .map(seen -> seen.cluster().getMetadata().getUid() + " "
                        + History.of(seen).orElse(""))
                .orElse("");
    }

    private void logFailure(String cluster, RuntimeException e) {
        if (!threads.isShutdown()) {
            LOG.atWarn()
                    .addKeyValue("cluster", cluster)
                    .setCause(e)
                    .log("the reconciliation of backups failed and will be retried");
        }
    }

    /** Interrupts the running reconciliations and waits for them. The nodes continue their work. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }

    private final class Worker {
        private final ClusterKey key;
        private final String identity;
        private final ClusterBackups cluster;
        private final RecoveryWindow window;
        private final AtomicBoolean busy = new AtomicBoolean();
        private volatile @Nullable BackupReport report;

        Worker(ClusterKey key, Optional<Observation> observation) {
            this.key = key;
            this.identity = identity(observation);
            this.window =
                    new RecoveryWindow(observation.map(History::storedStatus).orElse(BackupStatus.EMPTY));
            this.cluster = new ClusterBackups(key, new Effects(key, store, nodes, holdsLease));
        }

        void reconcile(Optional<Reconciliation> latest, Listing listing) {
            try {
                BackupReport next = cluster.reconcile(latest, listing, clock.instant());
                metrics.update(key, listing.of(key), next.status());
                metrics.updateWindow(key, next.status() == null ? BackupStatus.EMPTY : window.published());
                if (!next.equals(report)) {
                    report = next;
                    listener.accept(key);
                }
            } catch (Effects.NotLeadingException _) {
                LOG.warn("skipping backups: this replica no longer holds the lease");
            } catch (RuntimeException e) {
                logFailure(key.toString(), e);
            } finally {
                busy.set(false);
            }
        }
    }
}
