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
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.definition.Definition;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.EffectiveSpec;
import io.kvcluster.operator.observation.LastPasses;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Observer;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.observation.Site;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.status.OperationStatus;
import io.kvcluster.operator.status.StatusCalculator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles a KvCluster: observe, plan, run, report. The package documentation describes the phases. */
public final class ClusterReconciler implements Reconciler<KvCluster>, Cleaner<KvCluster> {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReconciler.class);
    private static final Duration BUSY = Duration.ofSeconds(1);
    private static final Duration SETTLED = Duration.ofSeconds(10);

    private final NodeAdmin nodes;
    private final Observer observer;
    private final Planner planner;
    private final StepRunner runner;
    private final Deletion deletion;
    private final Decisions decisions;
    private final StatusWriter statuses;
    private final Privileges privileges;
    private final Predicate<String> knows;
    private final LastPasses lastPasses;
    private final OperatorMetrics metrics;
    private final InstantSource clock;
    private final BooleanSupplier leads;

    /**
     * @param podDefaults storage pod settings that do not come from the spec
     * @param leads whether this replica still holds the lease; checked before writes
     * @param knows whether the caches of a namespace have synced; until then, an object missing from them may still
     *     exist
     */
    public ClusterReconciler(
            KubernetesClient client,
            Definition definition,
            NodeAdmin nodes,
            Site site,
            PodSettings podDefaults,
            boolean privilegedPods,
            LastPasses lastPasses,
            OperatorMetrics metrics,
            InstantSource clock,
            BooleanSupplier leads,
            Predicate<String> knows) {
        this.nodes = nodes;
        this.lastPasses = lastPasses;
        this.metrics = metrics;
        this.clock = clock;
        this.leads = leads;
        this.knows = knows;
        this.observer = new Observer(nodes, site, clock);
        this.planner = new Planner(podDefaults);
        this.privileges = new Privileges(privilegedPods);
        this.decisions = new Decisions(client, clock, metrics);
        this.statuses = new StatusWriter(definition);
        this.runner =
                new StepRunner(client, nodes, decisions, () -> UUID.randomUUID().toString());
        this.deletion = new Deletion(client, runner, clock);
    }

    @Override
    public List<EventSource<?, KvCluster>> prepareEventSources(EventSourceContext<KvCluster> context) {
        return Sources.of(context, nodes);
    }

    @Override
    public UpdateControl<KvCluster> reconcile(KvCluster cluster, Context<KvCluster> context) {
        if (!knows.test(cluster.getMetadata().getNamespace())) {
            return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(BUSY);
        }
        Instant started = clock.instant();
        EffectiveSpec effectiveSpec = effectiveSpec(cluster, context);
        if (effectiveSpec.spec().isEmpty()) {
            KvClusterStatus invalid = StatusCalculator.invalid(cluster, effectiveSpec, started);
            lastPasses.reported(ClusterKey.of(cluster), invalid, started);
            metrics.cluster(ClusterKey.of(cluster), invalid, false);
            return leads.getAsBoolean() ? report(cluster, invalid, context, SETTLED) : nothing();
        }
        Observation world = observer.observe(cluster, effectiveSpec, caches(context));
        lastPasses.observed(world);
        Plan plan = planner.plan(world);
        if (!plan.steps().isEmpty() && !leads.getAsBoolean()) {
            return nothing();
        }
        List<Wait> failures = runner.run(cluster, plan.steps(), () -> recheck(context));
        List<Wait> waits = new ArrayList<>(plan.waits());
        waits.addAll(failures);
        statuses.older().ifPresent(waits::add);
        privileges.kept(world.spec()).ifPresent(waits::add);
        KvClusterStatus status =
                StatusCalculator.of(world, waits, plan.steps().stream().anyMatch(Step::isProgress), plan.progress());
        lastPasses.reported(world.key(), status, world.now());
        if (plan.steps().isEmpty() && !statuses.has(cluster, status) && !leads.getAsBoolean()) {
            return nothing();
        }
        tell(world, status, waits);
        metrics.reconciled("done", Duration.between(started, clock.instant()));
        boolean rests = plan.isSettled()
                || plan.isPatient() && failures.size() == plan.steps().size();
        return report(cluster, status, context, rests ? SETTLED : BUSY);
    }

    @Override
    public DeleteControl cleanup(KvCluster cluster, Context<KvCluster> context) {
        if (!leads.getAsBoolean()) {
            return DeleteControl.noFinalizerRemoval().rescheduleAfter(BUSY.toMillis());
        }
        ClusterKey key = ClusterKey.of(cluster);
        nodes.forget(key);
        lastPasses.forget(key);
        metrics.forget(key);
        return deletion.proceed(cluster)
                ? DeleteControl.defaultDelete()
                : DeleteControl.noFinalizerRemoval().rescheduleAfter(BUSY.toMillis());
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
    private UpdateControl<KvCluster> nothing() {
        LOG.warn("skipping reconciliation: this replica no longer holds the lease");
        metrics.reconciled("not-leading", Duration.ZERO);
        return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(BUSY);
    }

    private StepRunner.Recheck recheck(Context<KvCluster> context) {
        ClusterKey key = ClusterKey.of(context.getPrimaryResource());
        KvCluster cluster = context.getClient()
                .resources(KvCluster.class)
                .inNamespace(key.namespace())
                .withName(key.name())
                .require();
        EffectiveSpec effectiveSpec = effectiveSpec(cluster, context);
        Observation world = observer.observe(cluster, effectiveSpec, ResourceReader.live(context.getClient(), key));
        boolean going = cluster.getMetadata().getDeletionTimestamp() != null;
        boolean mayAct = !going && leads.getAsBoolean();
        return new StepRunner.Recheck(world, mayAct ? planner.plan(world) : Plan.NOTHING);
    }

    /** Reports new waits and operation changes as events and log lines, and updates the metrics. */
    private void tell(Observation world, KvClusterStatus status, List<Wait> waits) {
        KvCluster cluster = world.cluster();
        KvClusterStatus before = cluster.getStatus();
        for (Wait wait : waits) {
            boolean known = before != null && before.blockedBy().stream().anyMatch(wait::isToldBy);
            // A PodDisruptionBudget's status lags briefly after a pod returns, so a refused eviction is routine.
            if (!known && wait.check() != Check.EVICTION_REFUSED) {
                decisions.waits(cluster, wait);
            }
        }
        // An older CRD drops status.operation, so every reconciliation would announce it as new.
        if (statuses.older().isEmpty()) {
            OperationStatus.announcements(
                            before == null ? null : before.operation(), status.operation(), clock.instant())
                    .forEach(each -> decisions.operation(cluster, each.reason(), each.text()));
        }
        metrics.cluster(world.key(), status, world.spec().stopped());
    }

    private UpdateControl<KvCluster> report(
            KvCluster cluster, KvClusterStatus status, Context<KvCluster> context, Duration next) {
        statuses.write(cluster, status, context);
        return UpdateControl.<KvCluster>noUpdate().rescheduleAfter(next);
    }

    private EffectiveSpec effectiveSpec(KvCluster cluster, Context<KvCluster> context) {
        return SpecRules.effectiveSpec(cluster, spec -> privileges.refused(spec, caches(context)));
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
