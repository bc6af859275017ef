package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.nodeadmin.Publication;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange.NewMember;
import java.util.List;
import java.util.Map;

/** A step of a plan. It can be repeated: after a pass that died half-way it is simply planned anew. */
sealed interface Step {
    /** For events and metrics, CamelCase. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** A sentence for events and the log. */
    String describe();

    /**
     * The step cannot be undone, or interrupts clients: it is planned again from the API server's own objects before it is run.
     */
    default boolean needsRecheck() {
        return false;
    }

    /** Whether the other step, planned from newer objects, has the same purpose. The newer one is then run. */
    default boolean isSameAs(Step other) {
        return equals(other);
    }

    /** Whether the step gets an event; steps that happen many times in a row are only logged and counted. */
    default boolean isEvent() {
        return true;
    }

    /** The step brings the cluster nearer to its spec; the others only record or pass on the present state. */
    default boolean isProgress() {
        return !(this instanceof RecordSpec
                || this instanceof RefuseRecovery
                || this instanceof PushRing
                || this instanceof LabelClaim
                || this instanceof ProtectClaim
                || this instanceof UnmarkDrained);
    }

    /** A refused step may wait for ten seconds until it is tried again. */
    default boolean isPatient() {
        return false;
    }

    /** Keeps the spec that is valid now, to follow it when a later one is not. */
    record RecordSpec(String json) implements Step {
        @Override
        public String describe() {
            return "remembers this spec as the last valid one";
        }
    }

    /**
     * Creates an object that the caches do not show. An object of another owner with that name stays as it is.
     *
     * @param running pods of a StatefulSet that are there already
     */
    record Create(HasMetadata desired, int running) implements Step {
        @Override
        public String name() {
            return "Created";
        }

        @Override
        public boolean isPatient() {
            return true;
        }

        @Override
        public String describe() {
            return "creates " + desired.getKind() + "/" + desired.getMetadata().getName();
        }
    }

    /** Server-side apply to the cluster's own object, as it was observed. */
    record Apply(HasMetadata desired, String difference) implements Step {
        @Override
        public String name() {
            return "Updated";
        }

        @Override
        public String describe() {
            return "updates " + desired.getKind() + "/" + desired.getMetadata().getName() + ": " + difference
                    + " differs";
        }
    }

    record CreateRingMap(ConfigMap skeleton) implements Step {
        @Override
        public boolean isPatient() {
            return true;
        }

        @Override
        public String describe() {
            return "creates ConfigMap/" + skeleton.getMetadata().getName() + " for the ring";
        }
    }

    /** Writes the cluster's first ring, which begins its history. */
    record WriteFirstRing(
            List<NewMember> members,
            int replicationFactor,
            int read,
            int write,
            int partitions,
            Defaults defaults,
            boolean singleLeader)
            implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "writes the first ring: " + members.size() + " members, " + partitions + " partitions, "
                    + replicationFactor + " copies";
        }
    }

    /** Writes a ring of the members back to the ConfigMap, which was lost, damaged or restored from an older time. */
    record RestoreRing(Ring ring) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "writes the ring of epoch " + ring.epoch() + " back to the ConfigMap, as the members have it";
        }
    }

    /**
     * Writes the next ring: other defaults, or a step towards other members, copies or quorums.
     *
     * @param change a sentence for people
     * @param routine one step of many
     */
    record AdvanceRing(Ring next, String change, boolean routine) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        /** New reports arrive all the time, so a newer plan may do more in the same epoch. */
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
            return "writes the ring of epoch " + next.epoch() + ": " + change;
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
            return "forces a recovery with the ring of epoch " + next.epoch() + ". " + summary;
        }
    }

    /** Overwrites a confirmation that does not match the cluster's state with the reason, so that it cannot apply later. */
    record RefuseRecovery(String confirmation, String annotation) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        /** The warning that follows is the event. */
        @Override
        public boolean isEvent() {
            return false;
        }

        @Override
        public String describe() {
            return "sets " + Labels.FORCE_RECOVERY + " to: " + annotation;
        }
    }

    /** Writes on the claim that its store holds nothing, before a step that could end the pod which reported it. */
    record MarkDrained(String claim, String uid, String storeId) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "marks PersistentVolumeClaim/" + claim + ": store " + storeId + " holds nothing any more";
        }
    }

    record UnmarkDrained(String claim, String uid) implements Step {
        @Override
        public String describe() {
            return "unmarks PersistentVolumeClaim/" + claim + ": its store is a member";
        }
    }

    /** Takes the pods with the highest ordinals away; their stores hold nothing. */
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
            return "shrinks StatefulSet/" + desired.getMetadata().getName() + " from " + from + " to " + to
                    + ": nothing is held there any more";
        }
    }

    /** Deletes the claim of a pod that was drained and is gone, where the spec says so. */
    record DeleteClaim(String claim, String uid) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "deletes PersistentVolumeClaim/" + claim + ": its store was drained, its pod is gone";
        }
    }

    /** Quarantines such a claim, where the spec says so: no pod starts on it until a human takes the label away. */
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
            return "quarantines PersistentVolumeClaim/" + claim + ": its store was drained, its pod is gone";
        }
    }

    /**
     * Deletes a StatefulSet without its pods, which go on. The next pass makes it anew, with larger claims for later pods:
     * Kubernetes does not let claim templates be changed.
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
            return "makes StatefulSet/" + set + " anew, its pods go on: claims of new pods grow from " + from + " to "
                    + to;
        }
    }

    record PushRing(Publication publication, List<NodeTarget> targets) implements Step {
        @Override
        public String describe() {
            return "gives the ring of epoch " + publication.ring().epoch() + " and "
                    + publication.hints().size() + " addresses to "
                    + String.join(", ", targets.stream().map(NodeTarget::pod).toList());
        }
    }

    record LabelClaim(String claim, String clusterId) implements Step {
        @Override
        public String describe() {
            return "labels PersistentVolumeClaim/" + claim + " with the cluster id";
        }
    }

    record ProtectClaim(String claim, Map<String, String> annotations) implements Step {
        @Override
        public boolean isPatient() {
            return true;
        }

        @Override
        public String describe() {
            return "annotates PersistentVolumeClaim/" + claim + " so that Argo CD does not prune it";
        }
    }

    record GrowVolume(String claim, String uid, String from, String to) implements Step {
        @Override
        public boolean isPatient() {
            return true;
        }

        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "grows PersistentVolumeClaim/" + claim + " from " + from + " to " + to;
        }
    }

    /** Ends the pods of a cluster that is to be stopped. Their data and their places in the ring stay. */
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
            return "stops the " + from + " pods of StatefulSet/"
                    + desired.getMetadata().getName() + "; their volumes and their place in the ring stay";
        }
    }

    /** @param serves the pod may serve clients: it is evicted then, which disruption budgets can refuse */
    record RestartPod(String pod, String uid, String reason, boolean serves) implements Step {
        @Override
        public boolean needsRecheck() {
            return true;
        }

        @Override
        public String describe() {
            return "restarts Pod/" + pod + ": " + reason;
        }
    }
}
