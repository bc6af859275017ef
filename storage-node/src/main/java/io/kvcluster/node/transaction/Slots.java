package io.kvcluster.node.transaction;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.consensus.Proposal;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.txn.TxnParticipant;
import io.kvcluster.proto.txn.TxnSlot;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots of a partition, as its leader uses them. A slot is an internal record that is empty, or holds a lock or a
 * decision. Slots are reused and never deleted, so transactions leave no tombstones. Confined to the partition's loop.
 *
 * <p><b>Must</b>: a new leader serves no key before it has loaded the slots that are in use. An unreadable slot never
 * counts as empty.
 */
final class Slots {
    private static final Logger LOG = LoggerFactory.getLogger(Slots.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Under load, a lock or a decision overwrites a finished decision within this time, which saves an entry. */
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Waiter(Requester requester, Runnable retry) {}

    private record Finished(int number, long emptyAtNanos) {}

    private final LeaderTerm term;
    private final BitSet used = new BitSet();

    /** The used slots whose decisions all participants have finished, oldest first. */
    private final Queue<Finished> finished = new ArrayDeque<>();

    private boolean loaded;
    private @Nullable Load load;

    Slots(LeaderTerm term) {
        this.term = term;
    }

    // --- loading

    /** Returns true if the slots are loaded. Otherwise starts loading them, unless the index is unavailable. */
    boolean load() {
        if (!loaded && load == null) {
            Set<Key> inUse = term.log.stateMachine().slotsInUse();
            loaded = inUse != null && inUse.isEmpty();
            if (inUse != null && !loaded) {
                Load started = new Load(inUse);
                load = started;
                term.begin(started);
                // Must: no lock, decision or finish of an earlier leader is acted on before it is committed.
                term.log.whenInheritedAreCommitted(() -> term.log.run(started::readNext));
            }
        }
        return loaded;
    }

    /** Why an operation should not wait for the load; null if it should. */
    @Nullable LeaderRefusal obstacle() {
        return load == null || load.failing ? LeaderRefusal.CANNOT_SAY : term.log.readObstacle();
    }

    /** Call only if there is no {@link #obstacle}. */
    void whenLoadEnds(Requester requester, Runnable retry) {
        List<Waiter> waiting = Objects.requireNonNull(load).waiting;
        waiting.removeIf(waiter -> waiter.requester().isAbandoned());
        waiting.add(new Waiter(requester, retry));
    }

    /** Reads one slot at a time, because a decision can be large. */
    private final class Load implements LeaderTerm.Work, Requester {
        private final Queue<Key> remaining;
        private final List<Waiter> waiting = new ArrayList<>();
        private boolean failing;

        Load(Set<Key> slots) {
            this.remaining = new ArrayDeque<>(slots);
        }

        void readNext() {
            Key key = remaining.peek();
            if (key == null) {
                loaded = true;
                load = null;
                term.end(this);
                waiting.forEach(waiter -> term.log.runInAnyTerm(waiter.retry()));
                return;
            }
            term.log.readLatest(key, this, record -> {
                TxnSlot slot = decode(record);
                if (slot == null) {
                    refused(LeaderRefusal.CANNOT_SAY);
                    return;
                }
                failing = false;
                inherit(InternalKeys.slotNumber(remaining.remove()), slot, record);
                term.log.run(this::readNext);
            });
        }

        @Override
        public boolean isAbandoned() {
            return !term.log.isOpen();
        }

        @Override
        public long deadlineNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public void refused(LeaderRefusal why) {
            failing = true;
            refuseWaiting(why);
            term.log.loop().schedule(RETRY_NANOS, () -> term.log.run(this::readNext));
        }

        @Override
        public void onTermEnded() {
            refuseWaiting(LeaderRefusal.NOT_THE_LEADER);
        }

        private void refuseWaiting(LeaderRefusal why) {
            List<Waiter> refused = List.copyOf(waiting);
            waiting.clear();
            refused.forEach(waiter -> waiter.requester().refused(why));
        }
    }

    private void inherit(int number, TxnSlot slot, KeyRecord record) {
        if (slot.hasAttempt()) {
            used.set(number);
            if (slot.getParticipantsCount() > 0) {
                term.decisions.inherit(number, slot, record.valueBytes());
            } else {
                term.participant.inherit(number, slot, record.greatestHlc());
            }
        }
    }

    /** Returns null if the value is malformed. */
    @Nullable TxnSlot decode(KeyRecord record) {
        try {
            return record.siblings().isEmpty()
                    ? TxnSlot.getDefaultInstance()
                    : TxnSlot.parseFrom(record.siblings().getFirst().value());
        } catch (InvalidProtocolBufferException malformed) {
            LOG.error("Partition {}: a transaction slot is unreadable: {}", term.partition, malformed.getMessage());
            return null;
        }
    }

    // --- use

    Key key(int number) {
        return InternalKeys.slot(term.partition, number);
    }

    /** Returns -1 if all slots are in use. <b>Must</b>: nothing waits for a slot, which could deadlock. */
    int findFree() {
        int number =
                finished.isEmpty() ? used.nextClearBit(0) : finished.element().number();
        return number < InternalKeys.SLOTS ? number : -1;
    }

    /** Call once an entry has filled the slot that {@link #findFree} returned. */
    void take(int number) {
        used.set(number);
        finished.removeIf(slot -> slot.number() == number);
    }

    /** Lets the slot be overwritten, and empties it otherwise. */
    void onDecisionFinished(int number) {
        finished.add(new Finished(number, term.context.clock().nanos() + REUSE_NANOS));
    }

    void tick() {
        finished.removeIf(slot -> term.context.clock().nanos() - slot.emptyAtNanos() >= 0 && tryEmpty(slot.number()));
    }

    /** <b>Must</b>: it is never refused for lack of disk space. */
    private boolean tryEmpty(int number) {
        RecordMeta current = term.log.latestMeta(key(number));
        if (current == null) {
            return false;
        }
        Optional<Dot> dot = term.log.stateMachine().nextDot(current.greatestHlc());
        if (dot.isEmpty()) {
            return false;
        }
        KeyRecord empty = record(current, dot.get(), TxnSlot.getDefaultInstance());
        if (term.log.propose(Map.of(key(number), empty), 0, true, new Proposal() {}) != null) {
            return false;
        }
        free(number);
        return true;
    }

    /** Call once the entry that empties the slot is in the log. */
    void free(int number) {
        used.clear(number);
    }

    /** <b>Must</b>: a decision that writes a hash or a set has that type too. An earlier release would finish it with a string. */
    static KeyRecord record(RecordMeta current, Dot dot, TxnSlot value) {
        Sibling slot = Sibling.value(dot, value.toByteArray());
        for (TxnParticipant participant : value.getParticipantsList()) {
            for (TxnWrite write : participant.getFinish().getWritesList()) {
                slot = write.getValueTypeValue() == 0 ? slot : slot.as(ValueTypes.decode(write.getValueType()));
            }
        }
        return LeaderTerm.record(current, slot);
    }
}
