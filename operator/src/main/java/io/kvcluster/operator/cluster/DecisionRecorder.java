package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.ManualChanges;
import io.kvcluster.operator.status.ConditionEvents;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Records decisions as log lines, metrics and Kubernetes events. A failure to write an event does not fail the
 * reconciliation.
 */
final class DecisionRecorder {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvcluster.operator.decisions");
    private static final int MAX_MESSAGE = 1000;

    private final KubernetesClient client;
    private final InstantSource clock;
    private final OperatorMetrics metrics;
    private final AtomicLong sequence = new AtomicLong();

    DecisionRecorder(KubernetesClient client, InstantSource clock, OperatorMetrics metrics) {
        this.client = client;
        this.clock = clock;
        this.metrics = metrics;
    }

    void stepSucceeded(KvCluster cluster, Step step) {
        metrics.step(step.name(), "done");
        log(Level.INFO, cluster, step.name(), step.describe());
        if (step.isEvent()) {
            event(cluster, step instanceof Step.ForcedRecovery ? "Warning" : "Normal", step.name(), step.describe());
        }
    }

    void transition(KvCluster cluster, ConditionEvents.Transition change) {
        log(change.warning() ? Level.WARN : Level.INFO, cluster, change.reason(), change.message());
        event(cluster, change.warning() ? "Warning" : "Normal", change.reason(), change.message());
    }

    /** Records that an operation started or finished. */
    void operation(KvCluster cluster, String reason, String message) {
        log(Level.INFO, cluster, reason, message);
        event(cluster, "Normal", reason, message);
    }

    /**
     * Records that admission control modified an object that the operator wrote. Called once per version of the object.
     */
    void changedByAdmission(KvCluster cluster, HasMetadata object, String path) {
        String message = object.getKind() + "/" + object.getMetadata().getName()
                + " was modified by admission control at " + path.substring(1)
                + ", or has an item there that was added manually. The operator accepts the change; if it is unexpected, check the mutating webhooks and policies of the Kubernetes cluster"
                + (path.startsWith(".spec.template")
                        ? ". A manual addition restarts no pod; set spec.podTemplate of the KvCluster instead"
                        : "");
        log(Level.WARN, cluster, "ChangedByAdmission", message);
        event(cluster, "Warning", "ChangedByAdmission", message);
    }

    void reverted(KvCluster cluster, String message) {
        log(Level.WARN, cluster, ManualChanges.REASON, message);
        event(cluster, "Warning", ManualChanges.REASON, message);
    }

    void labelsRestored(KvCluster cluster, HasMetadata object) {
        String message = "restored the missing labels of " + object.getKind() + "/"
                + object.getMetadata().getName() + ", which the operator needs to find it";
        log(Level.INFO, cluster, "Labelled", message);
        event(cluster, "Normal", "Labelled", message);
    }

    void stepFailed(KvCluster cluster, Step step, KubernetesClientException e) {
        metrics.step(step.name(), "failed");
        metrics.apiError(e.getCode());
        log(Level.WARN, cluster, step.name() + "Failed", step.describe() + ": " + e.getMessage());
    }

    void stepConflicted(KvCluster cluster, Step step, KubernetesClientException e) {
        metrics.step(step.name(), "overtaken");
        log(Level.INFO, cluster, step.name() + "Overtaken", step.describe() + ": " + e.getMessage());
    }

    /** Records a step that was skipped because the plan from uncached reads no longer contains it. */
    void stepSkipped(KvCluster cluster, Step step) {
        metrics.step(step.name(), "reconsidered");
        log(
                Level.INFO,
                cluster,
                step.name() + "Reconsidered",
                "skipped after rereading from the API server: " + step.describe());
    }

    /** Logs a new wait and, unless it is routine, writes a Warning event. */
    void waitStarted(KvCluster cluster, Wait wait) {
        log(Level.INFO, cluster, wait.name(), wait.object() + ": " + wait.message());
        if (!wait.isRoutine()) {
            event(cluster, "Warning", wait.name(), wait.message() + ". Remedy: " + wait.remedy());
        }
    }

    private static void log(Level level, KvCluster cluster, String decision, String message) {
        LOG.atLevel(level)
                .addKeyValue("cluster", ClusterKey.of(cluster))
                .addKeyValue("generation", cluster.getMetadata().getGeneration())
                .addKeyValue("decision", decision)
                .log(message);
    }

    private void event(KvCluster cluster, String type, String reason, String message) {
        Instant now = clock.instant();
        String name = cluster.getMetadata().getName() + "." + Long.toHexString(now.toEpochMilli()) + "."
                + Long.toHexString(sequence.incrementAndGet());
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        Event event = new EventBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(cluster.getMetadata().getNamespace())
                .endMetadata()
                .withType(type)
                .withReason(reason)
                .withMessage(message.substring(0, Math.min(MAX_MESSAGE, message.length())))
                .withFirstTimestamp(time)
                .withLastTimestamp(time)
                .withCount(1)
                .withNewSource()
                .withComponent(Labels.MANAGER)
                .endSource()
                .withReportingComponent(Labels.MANAGER)
                .withNewInvolvedObject()
                .withApiVersion(KvCluster.GROUP + "/" + KvCluster.VERSION)
                .withKind(KvCluster.KIND)
                .withName(cluster.getMetadata().getName())
                .withNamespace(cluster.getMetadata().getNamespace())
                .withUid(cluster.getMetadata().getUid())
                .endInvolvedObject()
                .build();
        try {
            client.resource(event).create();
        } catch (KubernetesClientException e) {
            metrics.apiError(e.getCode());
            LOG.debug("failed to write an event", e);
        }
    }
}
