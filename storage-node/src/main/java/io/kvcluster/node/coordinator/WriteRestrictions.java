package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import org.jspecify.annotations.Nullable;

/** Refuses the commands that a read-only ring or a link does not permit (ADR 38). */
final class WriteRestrictions {
    private WriteRestrictions() {}

    /** Returns null if the command may run. */
    static Outcome.@Nullable NotApplied check(Ring ring, Execution execution, SynchronousLink remote) {
        RingLink link = ring.link();
        boolean write = !execution.command().isRead();
        // Any command on a key that Raft still controls is forwarded to the leader at level strong.
        boolean strong = execution.level() == ConsistencyLevel.STRONG
                && !execution.command().request().forwarded();
        Outcome.NotApplied fenced = link.isPrimary() && (write || strong) ? remote.primaryRefusal(ring, strong) : null;
        if (fenced != null) {
            return fenced;
        }
        if (link.imports() && (write || strong)) {
            boolean multiWriter = execution.command() instanceof Command.Txn txn
                    ? txn.transaction().keys().keySet().stream().anyMatch(key -> link.isMultiWriter(key.bytes()))
                    : link.isMultiWriter(execution.command().key().bytes());
            if (multiWriter && strong) {
                return new Outcome.NotApplied(
                        Reason.MULTI_WRITER_KEY,
                        false,
                        "level strong and conditional writes are unavailable, because a key has one of the prefixes in spec.link.multiWriterPrefixes and both linked clusters write it; use level quorum, or a key with another prefix");
            }
            // Must: the context of a new write would cover the store's lost siblings, and delete them in the primary.
            if (multiWriter
                    && link.isSecondary()
                    && ConflictPolicy.named(ring.defaults().getConflictResolution())
                            .equals(ConflictPolicy.SIBLINGS)
                    && remote.mayLackOwnWrites(ring)) {
                return new Outcome.NotApplied(
                        Reason.LOADING,
                        true,
                        "cluster " + ring.cluster()
                                + " may lack siblings that only its primary still has; write there, or wait for the condition Linked");
            }
            if (!multiWriter && link.isSecondary()) {
                return secondary(ring, write ? "writes" : "strong reads");
            }
        }
        return write && ring.isReadOnly() ? readOnly(ring) : null;
    }

    /** Like {@link #check}, for a put at level quorum. */
    static Outcome.@Nullable NotApplied checkPut(Ring ring, byte[] key, SynchronousLink remote) {
        if (ring.link().isSecondary() && !ring.link().isMultiWriter(key)) {
            return secondary(ring, "writes");
        }
        return ring.isReadOnly() ? readOnly(ring) : ring.link().isPrimary() ? remote.primaryRefusal(ring, false) : null;
    }

    private static Outcome.NotApplied secondary(Ring ring, String requests) {
        return new Outcome.NotApplied(
                Reason.READ_ONLY,
                false,
                "cluster " + ring.cluster() + " is a secondary; send " + requests + " of this key to its primary");
    }

    static Outcome.NotApplied readOnly(Ring ring) {
        boolean brief = ring.table().getSiblingCheck().getPausing();
        String cause = "spec.readOnly is true";
        if (brief) {
            cause = "it is checking for siblings before a change to LastWriterWins; retry in a few seconds";
        } else if (ring.link().isDraining()) {
            cause = "the linked cluster is ending the link; send writes there";
        }
        return new Outcome.NotApplied(
                Reason.READ_ONLY, brief, "cluster " + ring.cluster() + " accepts no writes, because " + cause);
    }
}
