package io.kvcluster.raft;

import java.util.List;
import java.util.Set;

/** An input to {@link Raft#step}. */
public sealed interface Event {
    /**
     * One tick has elapsed. All timeouts in {@link RaftConfig} count ticks.
     *
     * @param heartbeat a leader sends a heartbeat to each follower that has its whole log, even if none is due. A host
     *     sets this once per heartbeat interval, on the same tick for all groups, to send their heartbeats together.
     */
    record Tick(boolean heartbeat) implements Event {
        public Tick() {
            this(false);
        }
    }

    /**
     * Messages between the members are delayed, so the election timeout is this many times longer until the next such event.
     * Heartbeats keep their interval. Timeouts affect only liveness, so the members need not agree on the factor.
     */
    record Congestion(int timeoutFactor) implements Event {}

    record Received(String from, Message message) implements Event {}

    /** The connection to the peer broke, so recent messages may be lost. */
    record LinkLost(String peer) implements Event {}

    /** Proposes entries, given by their sizes in bytes. */
    record Propose(List<Integer> sizes) implements Event {
        public Propose {
            sizes = List.copyOf(sizes);
        }
    }

    /** Requests a read index (section 6.4 of the thesis) for the read with this token. */
    record Read(long token) implements Event {}

    /** The peer did not confirm a leadership check that the host sent itself. Reads query all members for now. */
    record ConfirmFailed(String peer) implements Event {}

    /** Transfers leadership to the peer. */
    record TransferLeadership(String peer) implements Event {}

    /** The {@link Effect.Persist} with this number is durable. */
    record Persisted(long number) implements Event {}

    /** The state transfer requested by an {@link Effect.StartStateTransfer} is complete and durable. Ignored unless it reached {@link Raft#transferTarget}. */
    record StateTransferred(LogPosition upTo) implements Event {}

    /**
     * Whether this replica has skipped entries whose records it still lacks. It votes and accepts later entries as usual, but
     * leads only until another member can.
     */
    record Restoring(boolean restoring) implements Event {}

    /** A client is waiting and no leader is known: campaign now instead of at the election timeout. */
    record Campaign() implements Event {}

    /** Compacts the log up to this index, which the host has applied. */
    record Compact(long upTo, LeftBehind leftBehind) implements Event {}

    /** The members that compaction may leave behind. They then need a state transfer. */
    enum LeftBehind {
        NONE,
        /** Members that have not responded recently. */
        UNRESPONSIVE,
        ANY
    }

    /** The members, this one included, whose disks are full. They lead only while no other member can accept writes. */
    record DisksFull(Set<String> members) implements Event {
        public DisksFull {
            members = Set.copyOf(members);
        }
    }

    /**
     * The members, this one included, that have just started and are still slow. The others campaign first, and receive
     * leadership first. This affects only liveness, so the members need not agree on the set.
     *
     * @param gradual a leadership transfer that follows from this change waits for a random time, so that a host's groups
     *     do not block proposals at the same moment
     */
    record WarmingUp(Set<String> members, boolean gradual) implements Event {
        public WarmingUp {
            members = Set.copyOf(members);
        }
    }

    /** The ring changed the group's membership. */
    record MembershipChanged(RaftMembers members) implements Event {}
}
