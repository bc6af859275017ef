package io.kvcluster.raft;

import java.util.List;
import java.util.Set;

/** What happened, for {@link Raft#step}. */
public sealed interface Event {
    /** Time goes on by one tick ({@link RaftConfig}). */
    record Tick() implements Event {}

    record Received(String from, Message message) implements Event {}

    /** What was sent to the peer lately may not have arrived. */
    record LinkLost(String peer) implements Event {}

    /** Entries for the log, by their sizes in bytes. */
    record Propose(List<Integer> sizes) implements Event {
        public Propose {
            sizes = List.copyOf(sizes);
        }
    }

    /** From which index on may the operation with this token read? */
    record Read(long token) implements Event {}

    /** The host asked the member on its own whether it still follows, and heard no yes: reads ask everybody for now. */
    record Silent(String peer) implements Event {}

    /** Somebody else is to lead. */
    record Transfer(String peer) implements Event {}

    /** What a {@link Effect.Persist} asked for is durable. */
    record Persisted(long number) implements Event {}

    /** The records of a {@link Effect.Copy} are here, durably. */
    record Copied(Place upTo) implements Event {}

    /** Somebody waits for a leader, and this replica is the one to stand now, not when its patience ends. */
    record Wanted() implements Event {}

    /** The host wants to give up entries up to this index, which it has applied. */
    record Dropped(long upTo, Lacking lacking) implements Event {}

    /** Who may lack entries that are given up, and needs a copy then. */
    enum Lacking {
        NOBODY,
        /** Members that were not heard lately. */
        THE_SILENT,
        ANYBODY
    }

    /** The members, this one included, whose disks are full. They lead only while no other member can accept writes. */
    record DisksFull(Set<String> members) implements Event {
        public DisksFull {
            members = Set.copyOf(members);
        }
    }

    /** A ring that changes the group. */
    record Changed(Members members) implements Event {}
}
