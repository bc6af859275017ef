package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.Link;
import io.kvcluster.crd.Restore;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.nodeadmin.Publication;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.CommonEntries;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PruneProtection;
import io.kvcluster.operator.restore.Import;
import io.kvcluster.operator.restore.StoredPlan;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.RingChange.NewMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One action of a plan. Steps are safe to repeat: after an interrupted reconciliation, the next one plans them again.
 */
sealed interface Step {
    /** Returns the CamelCase name used as event reason and metric label. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** Describes the action for events, logs and error messages. */
    String describe();

    /**
     * Returns whether the step is irreversible or disruptive. Such a step is planned again from uncached reads before
     * it runs.
     */
    default boolean needsRecheck() {
        return false;
    }

    /** Returns whether a step from a newer plan has the same purpose and can run in place of this one. */
    default boolean isSameAs(Step other) {
        return equals(other);
    }

    /**
     * Returns whether the step is a milestone, which is reported as a Kubernetes event. Routine steps would bury the
     * milestones, so they are only logged and counted.
     */
    default boolean isEvent() {
        return !(this instanceof RecordSpec
                || this instanceof CreateRingMap
                || this instanceof UpdateMetadata
                || this instanceof PushRing
                || this instanceof LabelClaim
                || this instanceof ProtectClaim
                || this instanceof MarkDrained
                || this instanceof UnmarkDrained);
    }

    /**
     * Returns whether the step moves the cluster towards its spec, as opposed to recording or distributing current
     * state.
     */
    default boolean isProgress() {
        return !(this instanceof RecordSpec
                || this instanceof RefuseRecovery
                || this instanceof RefuseUnlink
                || this instanceof PushRing
                || this instanceof LabelClaim
                || this instanceof ProtectClaim
                || this instanceof UnmarkDrained);
    }

    /** Returns whether a rejected step can wait 10 s for its retry. */
    default boolean allowsSlowRetry() {
        return false;
    }

    /** Saves the valid spec as the fallback for a later invalid one. */
    record RecordSpec(String json) implements Step {
        @Override
        public String describe() {
            return "record this spec as the last valid one";
        }
    }

    /**
     * Creates an object that is missing from the caches. An existing object with another owner is not modified.
     *
     * @param running number of pods of a StatefulSet that already exist
     */
    record Create(HasMetadata desired, int running) implements Step {
        @Override
        public String name() {
            return "Created";
        }

        @Override
        public boolean isEvent() {
            return desired instanceof StatefulSet;
        }

        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        @Override
        public String describe() {
            return "create " + desired.getKind() + "/" + desired.getMetadata().getName();
        }
    }

    /** Updates an observed object of this cluster with server-side apply. */
    record Apply(HasMetadata desired, String difference) implements Step {
        @Override
        public String name() {
            return "Updated";
        }

        @Override
        public boolean isEvent() {
            return desired instanceof StatefulSet;
        }

        @Override
        public String describe() {
            String cause = difference.endsWith(Labels.DESIRED_HASH)
                    ? "its desired spec or template changed"
                    : difference + " differs";
            return "update " + desired.getKind() + "/" + desired.getMetadata().getName() + ": " + cause;
        }
    }

    /**
     * Reapplies an object that another client has changed. {@link ObjectWriter} writes the event, because only the response
     * distinguishes a manual change from admission control.
     *
     * @param paths the fields that differ
     */
    record Revert(HasMetadata desired, List<String> paths) implements Step {
        @Override
        public String name() {
            return "Updated";
        }

        @Override
        public boolean isEvent() {
            return false;
        }

        @Override
        public String describe() {
            return "update " + desired.getKind() + "/" + desired.getMetadata().getName() + ": " + paths.getFirst()
                    + " differs";
        }
    }

    /** Writes spec.commonMetadata into the observed version of a ConfigMap, a PVC or a pod. */
    record UpdateMetadata(HasMetadata observed, CommonEntries entries) implements Step {
        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        ObjectMeta metadata() {
            ObjectMeta updated = entries.update(observed.getMetadata());
            if (observed instanceof PersistentVolumeClaim) {
                updated.getAnnotations().putAll(PruneProtection.missingFrom(updated.getAnnotations()));
            }
            return updated;
        }

        @Override
        public String describe() {
            return "apply spec.commonMetadata to " + observed.getKind() + "/"
                    + observed.getMetadata().getName();
        }
    }

    record CreateRingMap(ConfigMap skeleton) implements Step {
        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        @Override
        public String describe() {
            return "create ConfigMap/" + skeleton.getMetadata().getName() + " for the ring";
        }
    }

    /**
     * Asks a node for a restore plan. The step is repeated until the node has finished.
     *
     * @param inputs see {@link StoredPlan#inputs}
     * @param lastFailure stays in the status while the node tries again
     */
    record PlanRestore(NodeTarget node, Restore source, String inputs, Optional<Wait> lastFailure) implements Step {
        @Override
        public boolean isSameAs(Step other) {
            return other instanceof PlanRestore plan
                    && plan.node().equals(node)
                    && plan.inputs().equals(inputs);
        }

        @Override
        public boolean isEvent() {
            return false;
        }

        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        @Override
        public String describe() {
            return "ask " + node.pod() + " to plan the restore of " + StoredPlan.point(source);
        }
    }

    /** Stores the result of {@link PlanRestore}, in the same reconciliation. */
    record StorePlan(StoredPlan plan, ConfigMap desired, boolean exists) implements Step {
        @Override
        public String describe() {
            return "store the plan to restore " + plan.point() + ", complete until " + plan.completeUntil()
                    + ", in ConfigMap/" + desired.getMetadata().getName();
        }
    }

    /** @param plan the text of the plan */
    record AssignPartitions(Import.Assignment assignment, Restore source, String plan) implements Step {
        @Override
        public boolean isEvent() {
            return false;
        }

        @Override
        public String describe() {
            return "assign " + assignment.partitions().size() + " source partitions to "
                    + assignment.node().pod();
        }
    }

    /**
     * Writes the cluster's first ring.
     *
     * @param restore the plan that the ring loads
     * @param secondary the link over which the ring loads
     */
    record WriteFirstRing(
            List<NewMember> members,
            int replicationFactor,
            int read,
            int write,
            int partitions,
            Defaults defaults,
            boolean singleLeader,
            ProtocolLevel level,
            Optional<StoredPlan> restore,
            Optional<DesiredLink> secondary)
            implements Step {
        RingChange.Result ring(String cluster, String clusterId) {
            RingChange.InitialRing initial = new RingChange.InitialRing(
                    cluster,
                    clusterId,
                    members,
                    replicationFactor,
                    read,
                    write,
                    partitions,
                    defaults,
                    singleLeader,
                    level);
            return restore.map(plan ->
                            RingChange.firstLoading(initial, plan.planned().getPlanSha256()))
                    .or(() -> secondary.map(link -> RingChange.firstSecondary(initial, link)))
                    .orElseGet(() -> RingChange.first(initial));
        }

        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "write the first ring: " + members.size() + " members, " + partitions
                    + " partitions, replication factor " + replicationFactor
                    + restore.map(plan -> ", loading " + plan.point()).orElse("")
                    + secondary
                            .map(link -> ", as the secondary of " + link.address())
                            .orElse("");
        }
    }

    /** Restores the members' ring to a ConfigMap that was deleted, corrupted or rolled back. */
    record RestoreRing(Ring ring) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "restore ring epoch " + ring.epoch() + " to the ConfigMap from the members";
        }
    }

    /**
     * Writes the next ring, with new defaults or one step of a change to members, replication factor or quorums.
     *
     * @param change human-readable summary
     * @param routine whether this is an intermediate step of a rebalance
     */
    record AdvanceRing(Ring next, String change, boolean routine) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        /** Reports arrive continuously, so a newer plan may make more changes in the same epoch. */
        @Override
        public boolean isSameAs(Step other) {
            return other instanceof AdvanceRing advance
                    && advance.next().epoch() == next.epoch()
                    && advance.next()
                            .table()
                            .getPreviousHash()
                            .equals(next.table().getPreviousHash());
        }

        @Override
        public boolean isEvent() {
            return !routine;
        }

        @Override
        public String describe() {
            return "write ring epoch " + next.epoch() + ": " + change;
        }
    }

    /** Writes a ring without the new link, and records the refusal in the same update. */
    record WithdrawLink(Ring next, String refusal) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "write ring epoch " + next.epoch() + ": withdraw the link, because Raft controls multi-writer keys";
        }
    }

    /** Replaces the confirmation of a promotion that is not possible now, so that it cannot apply later. */
    record RefuseUnlink(String confirmation, String annotation) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "set " + Link.UNLINK_ANNOTATION + " to: " + annotation;
        }
    }

    /** Writes the ring of a forced recovery that an administrator confirmed. */
    record ForcedRecovery(Ring next, String summary) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "apply a forced recovery at ring epoch " + next.epoch() + ". " + summary;
        }
    }

    /**
     * Replaces a confirmation that does not match the cluster's state with the rejection reason, so that it cannot
     * apply later.
     */
    record RefuseRecovery(String confirmation, String annotation) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        /** The RecoveryRefused warning that follows serves as the event. */
        @Override
        public boolean isEvent() {
            return false;
        }

        @Override
        public String describe() {
            return "set " + Labels.FORCE_RECOVERY + " to: " + annotation;
        }
    }

    /** Labels a PVC as drained, before any step that could stop the pod that reported the drain. */
    record MarkDrained(String claim, String uid, String storeId) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "mark PersistentVolumeClaim/" + claim + " as drained: store " + storeId + " holds no data";
        }
    }

    record UnmarkDrained(String claim, String uid) implements Step {
        @Override
        public String describe() {
            return "remove the drained label from PersistentVolumeClaim/" + claim + ": its store is a member";
        }
    }

    /** Removes the pods with the highest ordinals after their stores are drained. */
    record ShrinkStatefulSet(StatefulSet desired, int from, int to) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public boolean isSameAs(Step other) {
            return other instanceof ShrinkStatefulSet shrink
                    && shrink.desired()
                            .getMetadata()
                            .getName()
                            .equals(desired.getMetadata().getName())
                    && shrink.from() == from
                    && shrink.to() == to;
        }

        @Override
        public String describe() {
            return "scale down StatefulSet/" + desired.getMetadata().getName() + " from " + from + " to " + to
                    + ": the removed pods hold no data";
        }
    }

    /** Deletes the PVC of a drained and removed pod, under the Delete reclaim policy. */
    record DeleteClaim(String claim, String uid) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "delete PersistentVolumeClaim/" + claim + ": its store is drained and its pod is removed";
        }
    }

    /**
     * Quarantines the PVC of a drained and removed pod. No pod starts on it until an administrator removes the label.
     */
    record QuarantineClaim(String claim, String uid, String since) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public boolean isSameAs(Step other) {
            return other instanceof QuarantineClaim quarantine
                    && quarantine.claim().equals(claim)
                    && quarantine.uid().equals(uid);
        }

        @Override
        public String describe() {
            return "quarantine PersistentVolumeClaim/" + claim + ": its store is drained and its pod is removed";
        }
    }

    /**
     * Deletes a StatefulSet and orphans its pods. The next reconciliation recreates it with a larger PVC template,
     * which Kubernetes does not allow to be updated in place.
     */
    record RecreateStatefulSet(String set, String uid, String resourceVersion, String from, String to) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public boolean isSameAs(Step other) {
            return other instanceof RecreateStatefulSet recreate
                    && recreate.set().equals(set)
                    && recreate.uid().equals(uid)
                    && recreate.to().equals(to);
        }

        @Override
        public String describe() {
            return "recreate StatefulSet/" + set + " without restarting pods, to resize its PVC template from " + from
                    + " to " + to;
        }
    }

    record PushRing(Publication publication, List<NodeTarget> targets) implements Step {
        @Override
        public String describe() {
            return "push ring epoch " + publication.ring().epoch() + " and "
                    + publication.addresses().size() + " addresses to "
                    + String.join(", ", targets.stream().map(NodeTarget::pod).toList());
        }
    }

    record LabelClaim(String claim, String clusterId) implements Step {
        @Override
        public String describe() {
            return "label PersistentVolumeClaim/" + claim + " with the cluster ID";
        }
    }

    record ProtectClaim(String claim, Map<String, String> annotations) implements Step {
        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        @Override
        public String describe() {
            return "annotate PersistentVolumeClaim/" + claim + " with " + String.join(", ", annotations.keySet());
        }
    }

    record GrowVolume(String claim, String uid, String from, String to) implements Step {
        @Override
        public boolean allowsSlowRetry() {
            return true;
        }

        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "resize PersistentVolumeClaim/" + claim + " from " + from + " to " + to;
        }
    }

    /** Stops the pods for spec.stopped. Their data and ring membership are kept. */
    record StopPods(StatefulSet desired, int from) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public boolean isSameAs(Step other) {
            return other instanceof StopPods stop
                    && stop.desired()
                            .getMetadata()
                            .getName()
                            .equals(desired.getMetadata().getName());
        }

        @Override
        public String describe() {
            return "stop the " + from + " pods of StatefulSet/"
                    + desired.getMetadata().getName() + "; their volumes and ring membership are kept";
        }
    }

    /** @param serves whether the pod may be serving clients; if so it is evicted, which respects disruption budgets */
    record RestartPod(String pod, String uid, String reason, boolean serves) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "restart Pod/" + pod + ": " + reason;
        }
    }
}
