package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.backup.BackupController;
import io.kvcluster.operator.backup.BackupReport;
import io.kvcluster.operator.definition.InstalledCrd;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.EffectiveSpec;
import io.kvcluster.operator.observation.KubernetesLookup;
import io.kvcluster.operator.observation.LatestReconciliations;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Observer;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.observation.Startup;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.operator.security.SecurityController;
import io.kvcluster.operator.security.SecurityResult;
import io.kvcluster.operator.status.ConditionEvents;
import io.kvcluster.operator.status.OperationStatus;
import io.kvcluster.operator.status.StatusCalculator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles a KvCluster: observe, plan, run, report. The package documentation describes the phases. */
public final class ClusterReconciler implements Reconciler<KvCluster>, Cleaner<KvCluster> {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReconciler.class);
    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(10);

    private final NodeAdmin nodes;
    private final Observer observer;
    private final Planner planner;
    private final StepRunner runner;
    private final Deletion deletion;
    private final DecisionRecorder decisions;
    private final StatusWriter statuses;
    private final Privileges privileges;
    private final Predicate<String> cachesSynced;
    private final LatestReconciliations latestResults;
    private final OperatorMetrics metrics;
    private final BackupController backups;
    private final SecurityController security;
    private final InstantSource clock;
    private final BooleanSupplier holdsLease;

    /**
     * @param podDefaults storage pod settings that do not come from the spec
     * @param holdsLease whether this replica still holds the lease; checked before writes
     * @param cachesSynced whether the caches of a namespace have synced; until then, an object missing from them may still
     *     exist
     */
    public ClusterReconciler(
            KubernetesClient client,
            InstalledCrd definition,
            NodeAdmin nodes,
            KubernetesLookup site,
            PodSettings podDefaults,
            boolean privilegedPods,
            LatestReconciliations latestResults,
            OperatorMetrics metrics,
            BackupController backups,
            SecurityController security,
            InstantSource clock,
            BooleanSupplier holdsLease,
            Predicate<String> cachesSynced) {
        this.nodes = nodes;
        this.latestResults = latestResults;
        this.metrics = metrics;
        this.backups = backups;
        this.security = security;
        this.clock = clock;
        this.holdsLease = holdsLease;
        this.cachesSynced = cachesSynced;
        this.observer = new Observer(nodes, site, clock);
        this.planner = new Planner(podDefaults);
        this.privileges = new Privileges(privilegedPods);
        this.decisions = new DecisionRecorder(client, clock, metrics);
        this.statuses = new StatusWriter(definition);
        this.runner =
                new StepRunner(client, nodes, decisions, () -> UUID.randomUUID().toString());
        this.deletion = new Deletion(client, runner, clock);
    }

    @Override
    public List<EventSource<?, KvCluster>> prepareEventSources(EventSourceContext<KvCluster> context) {
        return EventSources.of(context, nodes, backups);
    }

    @Override
    public UpdateControl<KvCluster> reconcile(KvCluster cluster, Context<KvCluster> context) {
        if (!cachesSynced.test(cluster.getMetadata().getNamespace())) {
            return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(BUSY_INTERVAL);
        }
        Instant started = clock.instant();
        EffectiveSpec effectiveSpec = effectiveSpec(cluster, context);
        SecurityResult secured = secure(cluster, effectiveSpec.spec(), context);
        if (effectiveSpec.spec().isEmpty()) {
            KvClusterStatus invalid = StatusCalculator.invalid(cluster, effectiveSpec, secured, started);
            latestResults.reported(ClusterKey.of(cluster), invalid, started);
            metrics.cluster(ClusterKey.of(cluster), invalid, false);
            return holdsLease.getAsBoolean()
                    ? writeStatus(cluster, invalid, context, SETTLED_INTERVAL)
                    : skipWithoutLease();
        }
        Observation observation = observer.observe(cluster, effectiveSpec, secured.setup(), caches(context));
        latestResults.observed(observation);
        Plan plan = planner.plan(observation);
        if (!plan.steps().isEmpty() && !holdsLease.getAsBoolean()) {
            return skipWithoutLease();
        }
        List<Wait> failures = runner.run(cluster, plan.steps(), () -> recheck(context, secured.setup()));
        List<Wait> waits = new ArrayList<>(secured.waits());
        waits.addAll(Startup.withGracePeriod(observation, plan.waits()));
        waits.addAll(Startup.withGracePeriod(observation, failures));
        statuses.outdatedCrdWarning().ifPresent(waits::add);
        privileges.retainedWarning(observation.spec()).ifPresent(waits::add);
        BackupReport backup = backups.report(observation);
        waits.addAll(backup.warnings());
        KvClusterStatus status = StatusCalculator.of(
                observation,
                waits,
                plan.steps().stream().anyMatch(Step::isProgress),
                plan.progress(),
                secured,
                backup.status());
        latestResults.reported(observation.key(), status, observation.now());
        if (plan.steps().isEmpty() && !statuses.isCurrent(cluster, status) && !holdsLease.getAsBoolean()) {
            return skipWithoutLease();
        }
        recordChanges(observation, status, waits);
        metrics.reconciled("done", Duration.between(started, clock.instant()));
        boolean idle = plan.isSettled()
                || plan.allowsSlowRetry() && failures.size() == plan.steps().size();
        return writeStatus(cluster, status, context, idle ? SETTLED_INTERVAL : BUSY_INTERVAL);
    }

    @Override
    public DeleteControl cleanup(KvCluster cluster, Context<KvCluster> context) {
        if (!holdsLease.getAsBoolean()) {
            return DeleteControl.noFinalizerRemoval().rescheduleAfter(BUSY_INTERVAL.toMillis());
        }
        ClusterKey key = ClusterKey.of(cluster);
        boolean deleted = false;
        try {
            deleted = deletion.proceed(cluster);
        } finally {
            if (deleted) {
                security.forget(key);
            } else if (cachesSynced.test(key.namespace())) {
                // Pods keep running while the deletion is blocked.
                secure(cluster, Optional.empty(), context);
            }
            nodes.forget(key);
            latestResults.forget(key);
            metrics.forget(key);
        }
        return deleted
                ? DeleteControl.defaultDelete()
                : DeleteControl.noFinalizerRemoval().rescheduleAfter(BUSY_INTERVAL.toMillis());
    }

    private SecurityResult secure(KvCluster cluster, Optional<KvClusterSpec> spec, Context<KvCluster> context) {
        SecurityResult result = security.reconcile(cluster, spec, caches(context));
        result.events()
                .forEach(event -> decisions.transition(
                        cluster, new ConditionEvents.Transition(event.warning(), event.reason(), event.message())));
        metrics.security(ClusterKey.of(cluster), result);
        return result;
    }

    /**
     * Logs a failed reconciliation, which the framework retries indefinitely. The status stays unchanged because there
     * is no reliable observation to report.
     */
    @Override
    public ErrorStatusUpdateControl<KvCluster> updateErrorStatus(
            KvCluster cluster, Context<KvCluster> context, Exception e) {
        metrics.reconciled("failed", Duration.ZERO);
        LOG.atWarn()
                .addKeyValue("cluster", ClusterKey.of(cluster))
                .setCause(e)
                .log("reconciliation failed and will be retried");
        return ErrorStatusUpdateControl.noStatusUpdate();
    }

    /** Skips the reconciliation because another replica may hold the lease. The election halts this process if so. */
    private UpdateControl<KvCluster> skipWithoutLease() {
        LOG.warn("skipping reconciliation: this replica no longer holds the lease");
        metrics.reconciled("not-leading", Duration.ZERO);
        return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(BUSY_INTERVAL);
    }

    private StepRunner.Recheck recheck(Context<KvCluster> context, SecuritySetup setup) {
        ClusterKey key = ClusterKey.of(context.getPrimaryResource());
        KvCluster cluster = context.getClient()
                .resources(KvCluster.class)
                .inNamespace(key.namespace())
                .withName(key.name())
                .require();
        EffectiveSpec effectiveSpec = effectiveSpec(cluster, context);
        Observation observation =
                observer.observe(cluster, effectiveSpec, setup, ResourceReader.live(context.getClient(), key));
        boolean deleting = cluster.getMetadata().getDeletionTimestamp() != null;
        boolean mayAct = !deleting && holdsLease.getAsBoolean();
        return new StepRunner.Recheck(observation, mayAct ? planner.plan(observation) : Plan.NOTHING);
    }

    /** Reports new waits and operation changes as events and log lines, and updates the metrics. */
    private void recordChanges(Observation observation, KvClusterStatus status, List<Wait> waits) {
        KvCluster cluster = observation.cluster();
        KvClusterStatus before = cluster.getStatus();
        for (Wait wait : waits) {
            boolean known = before != null && before.blockedBy().stream().anyMatch(wait::wasReportedAs);
            // A PodDisruptionBudget's status lags briefly after a pod returns, so a refused eviction is routine.
            if (!known && wait.check() != Check.EVICTION_REFUSED) {
                decisions.waitStarted(cluster, wait);
            }
        }
        ConditionEvents.between(before, status).forEach(change -> decisions.transition(cluster, change));
        // An older CRD drops status.operation, so every reconciliation would announce it as new.
        if (statuses.outdatedCrdWarning().isEmpty()) {
            OperationStatus.announcements(
                            before == null ? null : before.operation(), status.operation(), clock.instant())
                    .forEach(each -> decisions.operation(cluster, each.reason(), each.text()));
        }
        metrics.cluster(observation.key(), status, observation.spec().stopped());
    }

    private UpdateControl<KvCluster> writeStatus(
            KvCluster cluster, KvClusterStatus status, Context<KvCluster> context, Duration next) {
        statuses.write(cluster, status, context);
        return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(next);
    }

    private EffectiveSpec effectiveSpec(KvCluster cluster, Context<KvCluster> context) {
        return SpecRules.effectiveSpec(
                cluster,
                spec -> Stream.concat(
                                privileges.violations(spec, caches(context)).stream(),
                                security.violations(cluster, spec, caches(context)).stream())
                        .toList());
    }

    private static ResourceReader caches(Context<KvCluster> context) {
        return new ResourceReader() {
            @Override
            public <T extends HasMetadata> List<T> all(Class<T> kind) {
                return List.copyOf(context.getSecondaryResources(kind));
            }
        };
    }
}
