package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The durable Raft state of one replica. Each entry has an ID that stands for its payload. */
final class SimDisk {
    /** @param id 0 for the no-op entry that begins a term */
    record DiskEntry(Entry entry, long id) {}

    final TreeMap<Long, DiskEntry> log = new TreeMap<>();
    Term term = Term.NONE;

    @Nullable String vote;

    Message.ReplicaState replica = Message.ReplicaState.INITIAL;
    VoterHistory history = VoterHistory.EMPTY;
    LogPosition start = LogPosition.START;
    long applied;

    static SimDisk with(PersistentState stored) {
        SimDisk disk = new SimDisk();
        disk.term = stored.term();
        disk.vote = stored.vote();
        disk.replica = stored.replica();
        disk.history = stored.history();
        disk.start = stored.start();
        disk.applied = stored.applied();
        stored.entries().forEach(entry -> disk.log.put(disk.last().index() + 1, new DiskEntry(entry, 0)));
        return disk;
    }

    void write(Effect.Persist write, List<Long> ids, long appliedThen) {
        term = write.term();
        vote = write.vote();
        replica = write.replica();
        history = write.history();
        if (write.truncateFrom() > 0) {
            log.tailMap(write.truncateFrom(), true).clear();
        }
        for (int i = 0; i < ids.size(); i++) {
            log.put(write.first() + i, new DiskEntry(write.entries().get(i), ids.get(i)));
        }
        start = write.start();
        log.headMap(start.index(), true).clear();
        applied = Math.max(applied, appliedThen);
    }

    PersistentState stored() {
        List<Entry> entries = new ArrayList<>();
        log.values().forEach(kept -> entries.add(kept.entry()));
        return new PersistentState(term, vote, replica, history, start, entries, Math.max(start.index(), applied));
    }

    /** Loses all data, and records only that a loss occurred. */
    void loseRecords(long epoch) {
        log.clear();
        start = LogPosition.START;
        applied = 0;
        vote = null;
        term = new Term(term.epoch(), term.election() + (1 << 20));
        replica = new Message.ReplicaState(replica.generation() + 1, false);
        history = new VoterHistory(epoch, null, term, Map.of(), 0);
    }

    /** An entry is damaged: it and all later ones are gone, but the position of the last one is known. */
    void loseEntriesFrom(long index, long epoch) {
        LogPosition before = history.heldUpTo();
        LogPosition held = replica.complete() || (before != null && last().isUpToDateWith(before)) ? last() : before;
        history = new VoterHistory(epoch, held, history.unknownUpTo(), history.lastVotes(), history.neededSince());
        replica = new Message.ReplicaState(replica.generation() + 1, false);
        log.tailMap(index, true).clear();
        applied = Math.min(applied, index - 1);
    }

    LogPosition last() {
        return log.isEmpty()
                ? start
                : new LogPosition(
                        log.lastKey(), log.lastEntry().getValue().entry().term());
    }

    boolean holds(long index, Term ofEntry) {
        DiskEntry kept = log.get(index);
        return index <= start.index() || (kept != null && kept.entry().term().equals(ofEntry));
    }
}
