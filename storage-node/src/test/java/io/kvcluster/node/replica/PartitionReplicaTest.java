package io.kvcluster.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.storage.MemoryRecordStore;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartitionReplicaTest {
    private static final Key KEY = Key.of("key");
    private static final String STORE = "0000000000000001";
    private static final Actor SELF = new Actor(1, 1);
    private static final Actor OTHER = new Actor(2, 1);
    private static final Actor THIRD = new Actor(3, 1);

    private static final class RecordingListener implements ReadListener, CoordinatedWriteListener {
        final List<String> events = new ArrayList<>();
        KeyRecord assigned = KeyRecord.EMPTY;
        boolean abandoned;

        @Override
        public boolean isAbandoned() {
            return abandoned;
        }

        @Override
        public void onRecord(RecordView held) {
            byte[] encoded = held.encoded();
            events.add(
                    encoded == null
                            ? held.meta() == null ? "nothing" : "digest"
                            : "values " + values(RecordCodec.decode(encoded)));
        }

        @Override
        public void versionAssigned(KeyRecord record, byte[] encoded) {
            assigned = record;
            events.add("stamped");
        }

        @Override
        public void durable() {
            events.add("durable");
        }

        @Override
        public void refused(Refusal why) {
            events.add(why.name());
        }
    }

    private final SteppedLoop loop = new SteppedLoop();
    private final MemoryRecordStore store = new MemoryRecordStore(loop, 0);
    private final List<Integer> discards = new ArrayList<>();
    private final MemoryAccount failedWrites = TestMemory.ample().account(MemoryUse.FAILED_WRITES);
    private int reused;
    private int belowWatermark;
    private long lastTimestamp = 1_000;
    private long nowHlc;
    private int timestampsLeft = Integer.MAX_VALUE;
    private final List<Runnable> timestampWaiters = new ArrayList<>();
    private final List<Long> whenPastRequests = new ArrayList<>();
    private final List<Runnable> whenPastWaiters = new ArrayList<>();
    private ConflictPolicy policy = ConflictPolicy.LAST_WRITER_WINS;
    private Ring ring = ring(1);
    private final PartitionReplica replica = replica();

    private PartitionReplica replica() {
        TimestampSource stamps = new TimestampSource() {
            @Override
            public void whenReady(long floor, Runnable then) {
                if (timestampsLeft > 0) {
                    then.run();
                } else {
                    timestampWaiters.add(then);
                }
            }

            @Override
            public Optional<Dot> next(long floor) {
                if (timestampsLeft == 0) {
                    return Optional.empty();
                }
                timestampsLeft--;
                lastTimestamp = Math.max(lastTimestamp, floor) + 1;
                return Optional.of(new Dot(lastTimestamp, SELF));
            }

            @Override
            public long now() {
                return Math.max(lastTimestamp, nowHlc);
            }

            @Override
            public void whenPast(long stamp, Runnable then) {
                whenPastRequests.add(stamp);
                whenPastWaiters.add(then);
            }
        };
        ReplicaEvents events = new ReplicaEvents() {
            @Override
            public void discarded(int siblings) {
                if (siblings > 0) {
                    discards.add(siblings);
                }
            }

            @Override
            public void manySiblings(int siblings) {}

            @Override
            public void dotReused() {
                reused++;
            }

            @Override
            public void checksumFailed() {}

            @Override
            public void writeBelowWatermark() {
                belowWatermark++;
            }
        };
        return new PartitionReplica(
                new StoreEventRouter(1, 64, StoreListener.NONE).storageOf(0, store, loop, events),
                SELF,
                new EpochGate(() -> ring, STORE),
                new MergeRules(() -> policy, stamps, events),
                stamps,
                events,
                new LargeReads(),
                failedWrites);
    }

    private static Ring ring(long epoch) {
        List<RingChange.NewMember> members = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new RingChange.NewMember("n" + i, "000000000000000" + i, 1, "n" + i, ""))
                .toList();
        Ring first = ((RingChange.Created) RingChange.first(new RingChange.InitialRing(
                        "c",
                        "00000000-0000-4000-8000-000000000001",
                        members,
                        3,
                        2,
                        2,
                        8,
                        Defaults.newBuilder()
                                .setConsistency("eventual")
                                .setConflictResolution("LastWriterWins")
                                .setDurability("Fsync")
                                .build())))
                .ring();
        if (epoch == 1) {
            return first;
        }
        return Ring.require(RingChange.withHash(first.table().toBuilder()
                .setEpoch(epoch)
                .setPreviousHash(first.hash())
                .setPartitions(0, first.table().getPartitions(0).toBuilder().setChangedEpoch(epoch))));
    }

    private static KeyRecord record(long hlc, String value) {
        return recordOf(OTHER, hlc, value);
    }

    private static KeyRecord recordOf(Actor actor, long hlc, String value) {
        Dot dot = new Dot(hlc, actor);
        return new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.value(dot, bytes(value))), Context.of(dot));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String values(KeyRecord record) {
        return String.join(
                ",",
                record.siblings().stream()
                        .map(sibling -> new String(sibling.value(), StandardCharsets.UTF_8))
                        .toList());
    }

    private RecordingListener write(KeyRecord record, long epoch) {
        RecordingListener told = new RecordingListener();
        replica.write(KEY, record, RecordCodec.encode(record), epoch, told);
        return told;
    }

    private RecordingListener put(String value, Context context) {
        RecordingListener told = new RecordingListener();
        replica.coordinateWrite(KEY, new ClientWrite(bytes(value), context, Expiry.NEVER, Context.EMPTY), 1, told);
        return told;
    }

    private RecordingListener read() {
        RecordingListener told = new RecordingListener();
        replica.read(KEY, 1, Integer.MAX_VALUE, told);
        return told;
    }

    private RecordingListener putExpiring(String value, long ttlMillis) {
        RecordingListener told = new RecordingListener();
        replica.coordinateWrite(
                KEY, new ClientWrite(bytes(value), Context.EMPTY, new Expiry(ttlMillis, 0), Context.EMPTY), 1, told);
        return told;
    }

    private RecordingListener putAbove(String value, Context found) {
        RecordingListener told = new RecordingListener();
        replica.coordinateWrite(KEY, new ClientWrite(bytes(value), Context.EMPTY, Expiry.NEVER, found), 1, told);
        return told;
    }

    @Test
    void lastWriterWinsWriteCoversVersionQueryResult() {
        Dot elsewhere = new Dot(7_000, OTHER);
        RecordingListener told = putAbove("a", Context.of(elsewhere));
        assertThat(told.assigned.greatest().orElseThrow().hlc()).isGreaterThan(7_000);
        assertThat(told.assigned.context().covers(elsewhere)).isTrue();
    }

    @Test
    void underSiblingsAWriteCoversOnlyWhatItsClientSaw() {
        policy = ConflictPolicy.SIBLINGS;
        Dot elsewhere = new Dot(7_000, OTHER);
        RecordingListener told = putAbove("a", Context.of(elsewhere));
        assertThat(told.assigned.greatest().orElseThrow().hlc()).isGreaterThan(7_000);
        assertThat(told.assigned.context().covers(elsewhere)).isFalse();
    }

    @Test
    void waitsForReservationExhaustedWhileReadingSiblings() {
        policy = ConflictPolicy.SIBLINGS;
        put("a", Context.EMPTY);
        loop.runAll();
        store.readNanos = 1;
        RecordingListener told = put("b", Context.EMPTY);
        timestampsLeft = 0;
        loop.runAll();
        assertThat(told.events).isEmpty();
        timestampsLeft = 1;
        timestampWaiters.forEach(Runnable::run);
        loop.runAll();
        assertThat(told.events).containsExactly("stamped", "durable");
        assertThat(values(told.assigned)).isEqualTo("b,a");
    }

    @Test
    void acceptsContextOfFormerMemberOnlyIfRecordCoversIt() {
        write(record(500, "a"), 1);
        loop.runAll();
        RecordingListener known = new RecordingListener();
        Context seen = Context.of(new Dot(500, OTHER));
        replica.coordinateWrite(KEY, new ClientWrite(bytes("b"), seen, Expiry.NEVER, Context.EMPTY, seen), 1, known);
        loop.runAll();
        assertThat(known.events).containsExactly("stamped", "durable");
        RecordingListener unknown = new RecordingListener();
        Context more = Context.of(new Dot(501, OTHER));
        replica.coordinateWrite(KEY, new ClientWrite(bytes("c"), more, Expiry.NEVER, Context.EMPTY, more), 1, unknown);
        assertThat(unknown.events).containsExactly("BAD_CONTEXT");
    }

    @Test
    void expiryIsRelativeToWriteTimestamp() {
        lastTimestamp = Hlc.of(50_000, 0);
        RecordingListener told = putExpiring("a", 1_000);
        assertThat(told.assigned.siblings().getFirst().expiryMillis()).isEqualTo(51_000);
    }

    @Test
    void expiryIsRelativeToClockWhenTimestampLags() {
        lastTimestamp = Hlc.of(50_000, 0);
        nowHlc = Hlc.of(53_000, 0);
        RecordingListener told = putExpiring("a", 1_000);
        assertThat(told.assigned.siblings().getFirst().expiryMillis()).isEqualTo(54_000);
    }

    @Test
    void clampsExpiryToMaximumHlcTime() {
        lastTimestamp = Hlc.of(Hlc.MAX_MILLIS - 10, 0);
        RecordingListener told = putExpiring("a", 1_000);
        assertThat(told.assigned.siblings().getFirst().expiryMillis()).isEqualTo(Hlc.MAX_MILLIS);
    }

    @Test
    void readsUnexpiredValueImmediately() {
        lastTimestamp = Hlc.of(50_000, 0);
        putExpiring("a", 1_000);
        loop.runAll();
        nowHlc = Hlc.of(50_999, 7);
        assertThat(read().events).containsExactly("values a");
        assertThat(whenPastRequests).isEmpty();
    }

    @Test
    void readOfExpiredValueWaitsUntilClockIsDurablyPastExpiry() {
        lastTimestamp = Hlc.of(50_000, 0);
        putExpiring("a", 1_000);
        loop.runAll();
        nowHlc = Hlc.of(51_000, 0);
        RecordingListener read = read();
        assertThat(read.events).isEmpty();
        assertThat(whenPastRequests).containsExactly(Hlc.of(51_000, 0));
        whenPastWaiters.forEach(Runnable::run);
        assertThat(read.events).containsExactly("values a");
    }

    @Test
    void writeBackOfExpiredValueWaitsUntilClockIsDurablyPastExpiry() {
        Dot dot = new Dot(Hlc.of(50_000, 0), OTHER);
        KeyRecord record = new KeyRecord(
                KeyOwnership.LEADERLESS, List.of(Sibling.expiring(dot, bytes("a"), 51_000)), Context.of(dot));
        nowHlc = Hlc.of(60_000, 0);
        RecordingListener plain = write(record, 1);
        RecordingListener writtenBack = new RecordingListener();
        replica.writeBack(KEY, record, RecordCodec.encode(record), 1, true, writtenBack);
        loop.runAll();
        assertThat(plain.events).containsExactly("durable");
        assertThat(writtenBack.events).isEmpty();
        whenPastWaiters.forEach(Runnable::run);
        assertThat(writtenBack.events).containsExactly("durable");
    }

    @Test
    void versionIsVisibleOnlyOnceDurable() {
        RecordingListener written = write(record(5, "a"), 1);
        RecordingListener read = read();
        assertThat(written.events).isEmpty();
        assertThat(read.events).isEmpty();
        loop.runAll();
        assertThat(written.events).containsExactly("durable");
        assertThat(read.events).containsExactly("values a");
    }

    @Test
    void versionQueryReturnsTheDurableVersionWithoutWaitingForWrites() {
        write(record(5, "a"), 1);
        loop.runAll();
        RecordingListener pending = write(record(9, "b"), 1);
        List<Long> answers = new ArrayList<>();
        replica.queryVersion(KEY, 1, dot -> answers.add(dot.hlc()), why -> answers.add(-1L));
        assertThat(answers).containsExactly(5L);
        assertThat(pending.events).isEmpty();

        loop.runAll();
        replica.queryVersion(KEY, 1, dot -> answers.add(dot.hlc()), why -> answers.add(-1L));
        assertThat(answers).containsExactly(5L, 9L);
    }

    /** The write then goes to the leader before it has a timestamp, so its outcome is definite. */
    @Test
    void versionQueryIsRefusedByAFenceInFlight() {
        replica.stateMachine().fence(KEY, 1, new RecordingListener());
        RecordingListener told = new RecordingListener();
        replica.queryVersion(KEY, 1, dot -> told.events.add("dot"), told::refused);
        loop.runAll();
        assertThat(told.events).containsExactly("OWNED");
    }

    @Test
    void anOlderVersionIsAcknowledgedOnlyWithThePendingOneThatCoversIt() {
        RecordingListener newer = write(record(9, "b"), 1);
        RecordingListener older = write(recordOf(new Actor(3, 1), 5, "a"), 1);
        assertThat(older.events).isEmpty();
        loop.runAll();
        assertThat(newer.events).containsExactly("durable");
        assertThat(older.events).containsExactly("durable");
        assertThat(read().events).containsExactly("values b");
        assertThat(discards).containsExactly(1);
    }

    @Test
    void acknowledgesOlderVersionImmediatelyIfNewerIsDurable() {
        write(record(9, "b"), 1);
        loop.runAll();
        assertThat(write(record(5, "a"), 1).events).containsExactly("durable");
        assertThat(loop.tasks).isEmpty();
    }

    @Test
    void clientWriteSupersedesStoredRecordWithHigherTimestamp() {
        write(record(5_000, "a"), 1);
        loop.runAll();
        RecordingListener put = put("b", Context.EMPTY);
        assertThat(put.events).containsExactly("stamped");
        loop.runAll();
        assertThat(put.events).containsExactly("stamped", "durable");
        assertThat(put.assigned.greatest().orElseThrow().hlc()).isGreaterThan(5_000);
        assertThat(read().events).containsExactly("values b");
        assertThat(discards).isEmpty();
    }

    @Test
    void siblingsThatSurviveAreLoadedAndWrittenWithTheNewOne() {
        policy = ConflictPolicy.SIBLINGS;
        RecordingListener first = put("a", Context.EMPTY);
        loop.runAll();
        put("b", Context.EMPTY);
        RecordingListener third = put("c", first.assigned.context());
        loop.runAll();
        assertThat(third.assigned.siblings()).hasSize(2);
        assertThat(read().events).containsExactly("values c,b");
    }

    @Test
    void tooManySiblingsAreRefusedAndNothingIsWritten() {
        policy = ConflictPolicy.SIBLINGS;
        for (int i = 0; i < 32; i++) {
            put("v" + i, Context.EMPTY);
            loop.runAll();
        }
        assertThat(put("one more", Context.EMPTY).events).containsExactly("TOO_MANY_SIBLINGS");
        assertThat(loop.tasks).isEmpty();
    }

    @Test
    void aRefusedAppendLeavesTheKeyAsItWas() {
        write(record(5, "a"), 1);
        loop.runAll();
        store.immediateRefusal = Optional.of(Refusal.DISK_FULL);
        RecordingListener refused = put("b", Context.EMPTY);
        assertThat(refused.events).containsExactly("DISK_FULL");
        assertThat(read().events).containsExactly("values a");
        store.immediateRefusal = Optional.empty();
        put("c", Context.EMPTY);
        loop.runAll();
        assertThat(read().events).containsExactly("values c");
    }

    /**
     * Other replicas hold the first write and have acknowledged it. The context of this store's next write covers all
     * its earlier timestamps, so that write must include the refused value.
     */
    @Test
    void nextWriteIncludesVersionThatDiskRefused() {
        policy = ConflictPolicy.SIBLINGS;
        store.delayedRefusal = Optional.of(Refusal.DISK_FULL);
        RecordingListener first = put("sent, not kept", Context.EMPTY);
        loop.runAll();
        assertThat(first.events).containsExactly("stamped", "DISK_FULL");
        assertThat(read().events).containsExactly("nothing");

        RecordingListener refusedToo = put("sent as well", Context.EMPTY);
        loop.runAll();
        assertThat(refusedToo.events).containsExactly("stamped", "DISK_FULL");
        store.delayedRefusal = Optional.empty();
        RecordingListener second = put("kept", Context.EMPTY);
        loop.runAll();

        assertThat(second.events).containsExactly("stamped", "durable");
        assertThat(values(second.assigned)).contains("sent, not kept", "sent as well", "kept");
        assertThat(policy.merge(second.assigned, first.assigned).record()).isEqualTo(second.assigned);
        assertThat(values(policy.merge(first.assigned, second.assigned).record()))
                .contains("sent, not kept");
    }

    @Test
    void acknowledgesPreviouslyRefusedVersionOnlyOnceDurable() {
        policy = ConflictPolicy.SIBLINGS;
        store.delayedRefusal = Optional.of(Refusal.DISK_FULL);
        RecordingListener first = put("sent, not kept", Context.EMPTY);
        loop.runAll();
        store.delayedRefusal = Optional.empty();

        RecordingListener back = write(first.assigned, 1);
        assertThat(back.events).isEmpty();
        loop.runAll();
        assertThat(back.events).containsExactly("durable");
        assertThat(read().events).containsExactly("values " + values(first.assigned));
    }

    @Test
    void failedAppendCountsAgainstTheBudgetUntilTheKeyIsWritten() {
        store.delayedRefusal = Optional.of(Refusal.DISK_FULL);
        for (String value : List.of("first value", "second")) {
            put(value, Context.EMPTY);
            loop.runAll();
            assertThat(failedWrites.used()).isEqualTo(value.length());
        }
        store.delayedRefusal = Optional.empty();
        put("kept", Context.EMPTY);
        loop.runAll();
        assertThat(failedWrites.used()).isZero();
    }

    @Test
    void refusesClientWritesAfterTooManyFailedAppends() {
        store.delayedRefusal = Optional.of(Refusal.DISK_FULL);
        for (int i = 0; i < KeyChanges.MAX_FAILED_WRITES; i++) {
            replica.coordinateWrite(
                    Key.of("key " + i),
                    new ClientWrite(bytes("v"), Context.EMPTY, Expiry.NEVER, Context.EMPTY),
                    1,
                    new RecordingListener());
        }
        loop.runAll();
        store.delayedRefusal = Optional.empty();
        assertThat(put("one too many", Context.EMPTY).events).containsExactly("DISK_FULL");
    }

    /** Returns a ring in which store 1 joins partition 0 through a move that began in the given epoch. */
    private static Ring joining(long epoch) {
        Ring settled = ring(epoch);
        return Ring.require(RingChange.withHash(settled.table().toBuilder()
                .setPartitions(
                        0,
                        settled.table().getPartitions(0).toBuilder()
                                .clearReplicas()
                                .addAllReplicas(List.of(1, 2))
                                .setMove(Move.newBuilder()
                                        .addAllReplicas(List.of(0, 1, 2))
                                        .setRead(2)
                                        .setWrite(2)
                                        .setPhase(MovePhase.COPY)
                                        .setCopyEpoch(epoch)))));
    }

    @Test
    void joiningReplicaRefusesWritesUntilOldDataIsDropped() {
        write(record(5, "older copy"), 1);
        loop.runAll();
        ring = joining(2);
        assertThat(write(record(6, "b"), 2).events).containsExactly("CANNOT_SAY");

        List<Boolean> begun = new ArrayList<>();
        replica.repair().beginCopy(2, begun::add);
        loop.runAll();
        assertThat(begun).containsExactly(true);
        assertThat(replica.repair().keys()).isZero();
        assertThat(replica.repair().copyEpoch()).isEqualTo(2);

        RecordingListener taken = write(record(6, "b"), 2);
        loop.runAll();
        assertThat(taken.events).containsExactly("durable");
        RecordingListener read = new RecordingListener();
        replica.read(KEY, 2, Integer.MAX_VALUE, read);
        loop.runAll();
        assertThat(read.events)
                .as("a joining replica accepts writes but serves no reads")
                .containsExactly("CANNOT_SAY");
    }

    @Test
    void copyBegunForEarlierMoveDoesNotCountForCurrentMove() {
        ring = joining(2);
        replica.repair().beginCopy(2, begun -> {});
        loop.runAll();
        ring = joining(3);

        assertThat(write(record(6, "b"), 3).events).containsExactly("CANNOT_SAY");
    }

    @Test
    void checksEpochOnArrivalAndAgainWhenWriteIsDurable() {
        RecordingListener before = write(record(5, "a"), 1);
        ring = ring(2);
        RecordingListener after = write(record(6, "b"), 1);
        assertThat(after.events).containsExactly("WRONG_EPOCH");
        loop.runAll();
        assertThat(before.events).containsExactly("WRONG_EPOCH");
        assertThat(write(record(7, "c"), 2).events).isEmpty();
    }

    @Test
    void suspectPartitionAcceptsWritesButRefusesReads() {
        store.markSuspectNow(0);
        RecordingListener written = write(record(5, "a"), 1);
        loop.runAll();
        assertThat(written.events).containsExactly("durable");
        assertThat(read().events).containsExactly("CANNOT_SAY");
        List<Refusal> refusals = new ArrayList<>();
        replica.queryVersion(KEY, 1, dot -> {}, refusals::add);
        assertThat(refusals).containsExactly(Refusal.CANNOT_SAY);
    }

    @Test
    void twoValuesUnderOneDotAreCounted() {
        write(record(5, "a"), 1);
        write(record(5, "b"), 1);
        loop.runAll();
        assertThat(reused).isEqualTo(1);
    }

    @Test
    void returnsDigestForRecordAboveSizeLimit() {
        write(record(5, "x".repeat(5_000)), 1);
        loop.runAll();
        RecordingListener told = new RecordingListener();
        replica.read(KEY, 1, 4_096, told);
        assertThat(told.events).containsExactly("digest");
    }

    @Test
    void returnsDigestWhenCallerHasSameRecord() {
        KeyRecord held = record(5, "a");
        write(held, 1);
        loop.runAll();
        RecordingListener told = new RecordingListener();
        replica.read(KEY, 1, 4_096, held.digest(), told);
        replica.read(KEY, 1, 4_096, record(4, "b").digest(), told);
        assertThat(told.events).containsExactly("digest", "values a");
    }

    // --- repair ---

    private void promise(long upTo) {
        List<Long> promises = new ArrayList<>();
        replica.repair().promise(upTo, promises::add);
        assertThat(promises)
                .as("a promise is made only when it would survive a restart")
                .isEmpty();
        whenPastWaiters.forEach(Runnable::run);
        whenPastWaiters.clear();
        assertThat(promises).containsExactly(upTo);
    }

    private RecordingListener merge(KeyRecord record) {
        RecordingListener told = new RecordingListener();
        replica.repair().merge(KEY, record, RecordCodec.encode(record), 1, told);
        loop.runAll();
        return told;
    }

    private void raiseWatermark(long upTo) {
        replica.repair().raiseRepairedUpTo(upTo, () -> {});
        loop.runAll();
    }

    @Test
    void refusesClientWriteAtOrBelowPromiseUnlessAlreadyStored() {
        KeyRecord held = record(5, "a");
        write(held, 1);
        loop.runAll();
        promise(10);
        assertThat(write(held, 1).events).containsExactly("durable");
        assertThat(write(record(10, "late"), 1).events).containsExactly("BELOW_WATERMARK");
        assertThat(belowWatermark).as("a promise alone is no watermark").isZero();
        raiseWatermark(10);
        assertThat(write(record(9, "late"), 1).events).containsExactly("BELOW_WATERMARK");
        assertThat(belowWatermark).isEqualTo(1);
        RecordingListener above = write(record(11, "b"), 1);
        loop.runAll();
        assertThat(above.events).containsExactly("durable");
    }

    @Test
    void aPromiseStaysBelowTheOldestVersionThatIsNotDurable() {
        write(record(5, "a"), 1);
        List<Long> promises = new ArrayList<>();
        replica.repair().promise(10, promises::add);
        loop.runAll();
        replica.repair().promise(10, promises::add);
        whenPastWaiters.forEach(Runnable::run);
        assertThat(promises).containsExactly(4L, 10L);
    }

    @Test
    void repairMergesBelowPromiseButNotBelowWatermark() {
        promise(10);
        merge(record(8, "a"));
        assertThat(read().events).containsExactly("values a");
        raiseWatermark(10);
        assertThat(merge(record(9, "late")).events).containsExactly("durable");
        assertThat(read().events)
                .as("a collected tombstone may have covered the record")
                .containsExactly("values a");
        assertThat(merge(record(11, "b")).events).containsExactly("durable");
        assertThat(read().events).containsExactly("values b");
    }

    private RecordingListener mergeFromReplacedMember(KeyRecord record) {
        RecordingListener told = new RecordingListener();
        replica.mergeFromReplacedMember(KEY, record, RecordCodec.encode(record), 1, told);
        loop.runAll();
        return told;
    }

    @Test
    void mergesFromReplacedMemberOnlyAbovePromise() {
        promise(10);
        assertThat(mergeFromReplacedMember(record(10, "late")).events).containsExactly("durable");
        assertThat(read().events)
                .as("another replica's watermark may already cover the record")
                .containsExactly("nothing");
        assertThat(mergeFromReplacedMember(record(11, "a")).events).containsExactly("durable");
        assertThat(read().events).containsExactly("values a");
    }

    /**
     * The record's context covers both siblings. Merging it without the older sibling would mark that sibling as
     * superseded on every replica.
     */
    @Test
    void ignoresRecordOfReplacedMemberIfAnySiblingIsBelowPromise() {
        policy = ConflictPolicy.SIBLINGS;
        promise(10);
        KeyRecord two = policy.merge(record(9, "late"), recordOf(new Actor(3, 1), 12, "b"))
                .record();
        assertThat(mergeFromReplacedMember(two).events).containsExactly("durable");
        assertThat(read().events).containsExactly("nothing");
    }

    /** The superseded value may be the only version of the key that the other replicas have. */
    @Test
    void keepsValueSupersededByReplacedMemberBelowPromise() {
        KeyRecord held = record(5, "kept");
        write(held, 1);
        loop.runAll();
        promise(10);
        Dot later = new Dot(9, new Actor(3, 1));
        KeyRecord replaces = new KeyRecord(
                KeyOwnership.LEADERLESS,
                List.of(Sibling.tombstone(later)),
                held.context().merge(Context.of(later)));
        assertThat(mergeFromReplacedMember(replaces).events).containsExactly("durable");
        assertThat(read().events).containsExactly("values kept");
    }

    /**
     * The key has since been released from its Raft group and collected. The context of the later write covers all
     * earlier timestamps of its actor.
     */
    @Test
    void ignoresOldRaftOwnedRecordFromReplacedMember() {
        write(record(12, "later"), 1);
        loop.runAll();
        promise(10);
        assertThat(mergeFromReplacedMember(record(9, "old").withOwnership(KeyOwnership.OWNED)).events)
                .containsExactly("durable");
        assertThat(read().events).containsExactly("values later");
    }

    /** An index rebuild has restored the release. The later value was deleted, released and collected since. */
    @Test
    void aReleaseBelowTheWatermarkAdmitsNoOldRaftOwnedRecord() {
        Dot dot = new Dot(5, OTHER);
        KeyRecord released = new KeyRecord(KeyOwnership.RELEASED, List.of(Sibling.tombstone(dot)), Context.of(dot));
        replica.stateMachine().store(KEY, released, RecordCodec.encode(released), new RecordingListener());
        loop.runAll();
        promise(10);
        store.raiseRepairedUpTo(0, 10, loop, () -> {});
        loop.runAll();
        KeyRecord deleted = record(9, "deleted").withOwnership(KeyOwnership.OWNED);

        mergeFromReplacedMember(deleted);
        assertThat(replica.repair().digest(KEY)).isEqualTo(released.digest());

        replica.stateMachine().store(KEY, deleted, RecordCodec.encode(deleted), new RecordingListener());
        loop.runAll();
        assertThat(replica.repair().digest(KEY)).isEqualTo(released.digest());
    }

    @Test
    void suspectPartitionMergesFromReplacedMemberBelowPromise() {
        promise(10);
        store.markSuspectNow(0);
        mergeFromReplacedMember(record(9, "a"));
        assertThat(replica.repair().digest(KEY)).isEqualTo(record(9, "a").digest());
    }

    @Test
    void partitionIsNotEmptyWhileWriteIsPending() {
        assertThat(replica.repair().isEmpty()).isTrue();
        write(record(5, "a"), 1);
        assertThat(replica.repair().isEmpty()).isFalse();
        loop.runAll();
        assertThat(replica.repair().isEmpty()).isFalse();
    }

    @Test
    void refusesWriteIfEpochChangesWhileWaitingForReservation() {
        timestampsLeft = 0;
        RecordingListener told = put("a", Context.EMPTY);
        ring = ring(2);
        timestampsLeft = 1;
        timestampWaiters.forEach(Runnable::run);
        loop.runAll();
        assertThat(told.events).containsExactly("WRONG_EPOCH");
        assertThat(replica.repair().isEmpty()).as("nothing was appended").isTrue();
    }

    @Test
    void dropsWriteThatTimesOutWhileWaitingForReservation() {
        timestampsLeft = 0;
        RecordingListener told = put("a", Context.EMPTY);
        told.abandoned = true;
        timestampsLeft = 1;
        timestampWaiters.forEach(Runnable::run);
        loop.runAll();
        assertThat(told.events).containsExactly("CANNOT_SAY");
        assertThat(replica.repair().isEmpty()).as("nothing was appended").isTrue();
    }

    @Test
    @Tag("tier2")
    void stampingAnAbandonedWriteIsDetected() {
        Throwable failure = PlantedFault.STAMP_ABANDONED_WRITE.apply(
                () -> catchThrowable(this::dropsWriteThatTimesOutWhileWaitingForReservation));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("stamped");
    }

    @Test
    void suspectPartitionMergesRecordsBelowWatermark() {
        raiseWatermark(10);
        store.markSuspectNow(0);
        merge(record(9, "a"));
        assertThat(replica.repair().digest(KEY)).isEqualTo(record(9, "a").digest());
    }

    @Test
    void siblingsBelowTheWatermarkAreDroppedOneByOne() {
        policy = ConflictPolicy.SIBLINGS;
        raiseWatermark(10);
        KeyRecord two = policy.merge(record(9, "late"), recordOf(new Actor(3, 1), 12, "b"))
                .record();
        assertThat(two.siblings()).hasSize(2);
        merge(two);
        assertThat(read().events).containsExactly("values b");
    }

    @Test
    void merkleTreeReflectsOnlyDurableRecords() {
        write(record(5, "a"), 1);
        loop.runAll();
        assertThat(replica.repair().buildTree(1_000)).isTrue();
        long before = replica.repair().tree().root();
        write(record(7, "b"), 1);
        assertThat(replica.repair().tree().root()).isEqualTo(before);
        write(record(9, "c"), 1);
        loop.runAll();
        MerkleTree fresh = new MerkleTree(64);
        fresh.replace(KEY.bytes(), 0, record(9, "c").digest());
        assertThat(replica.repair().tree().root()).isEqualTo(fresh.root());
    }

    @Test
    void aValueThatHasYetToExpireIsNotReportedAsDeleted() {
        Dot dot = new Dot(20, OTHER);
        write(
                new KeyRecord(
                        KeyOwnership.LEADERLESS,
                        List.of(Sibling.expiring(dot, new byte[1], Long.MAX_VALUE >> 17)),
                        Context.of(dot)),
                1);
        loop.runAll();
        replica.repair().buildTree(1_000);
        assertThat(replica.repair().tombstones()).isOne();
        assertThat(replica.repair().deletedKeys()).isZero();
    }

    @Test
    void onlyTombstonesThatTheWatermarkCoversAreCollected() {
        Dot dot = new Dot(20, OTHER);
        KeyRecord gone = new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.tombstone(dot)), Context.of(dot));
        write(gone, 1);
        loop.runAll();
        replica.repair().buildTree(1_000);
        assertThat(replica.repair().tombstones()).isEqualTo(1);
        assertThat(replica.repair().deletedKeys()).isOne();
        raiseWatermark(19);
        assertThat(replica.repair()
                        .collect(Optional.empty(), 100, Long.MAX_VALUE)
                        .keys())
                .isZero();
        raiseWatermark(20);
        assertThat(replica.repair()
                        .collect(Optional.empty(), 100, Long.MAX_VALUE)
                        .keys())
                .isEqualTo(1);
        assertThat(replica.repair().tree().root()).isZero();
        assertThat(replica.repair().digest(KEY)).isZero();
        assertThat(merge(record(15, "ghost")).events).containsExactly("durable");
        assertThat(replica.repair().digest(KEY)).as("no resurrection").isZero();
    }

    /** Restores the key as if its durable record were unreadable, and returns the listener's events. */
    private List<String> restore(KeyRecord found, long lostUpTo) {
        List<String> heard = new ArrayList<>();
        replica.repair().restore(KEY, found, lostUpTo, 1, new RestoreListener() {
            @Override
            public void restored() {
                heard.add("restored");
            }

            @Override
            public void lost() {
                heard.add("lost");
            }

            @Override
            public void refused(Refusal why) {
                heard.add(why.name());
            }
        });
        assertThat(heard).as("no result is reported before it is durable").doesNotContain("restored", "lost");
        loop.runAll();
        return heard;
    }

    @Test
    void rewritesDamagedRecordAlthoughItsDotsAreKnown() {
        KeyRecord held = record(5, "a");
        write(held, 1);
        loop.runAll();
        assertThat(restore(held, 0)).containsExactly("restored");
    }

    @Test
    void anOlderCopyDoesNotRestoreADamagedRecord() {
        write(record(9, "new"), 1);
        loop.runAll();
        assertThat(restore(record(5, "old"), 0)).containsExactly("CANNOT_SAY");
        assertThat(restore(record(5, "old"), 8))
                .as("version 9 may still arrive")
                .containsExactly("CANNOT_SAY");
        assertThat(replica.repair().digest(KEY)).isEqualTo(record(9, "new").digest());
    }

    @Test
    void siblingsOfADamagedRecordAreFoundAtSeveralReplicas() {
        policy = ConflictPolicy.SIBLINGS;
        KeyRecord one = record(5, "a");
        KeyRecord other = recordOf(THIRD, 6, "b");
        KeyRecord both = replica.repair().mergeRecords(one, other);
        write(both, 1);
        loop.runAll();
        assertThat(restore(one, 0)).containsExactly("CANNOT_SAY");
        assertThat(restore(replica.repair().mergeRecords(one, other), 0)).containsExactly("restored");
        RecordingListener read = read();
        loop.runAll();
        assertThat(read.events).containsExactly("values b,a");
    }

    /** ADR 18: a hint may still hold the lost dot, and the context of a later write by this store would cover it. */
    @Test
    void storeThatLostItsOwnDotRefusesClientWritesUntilDotIsRecovered() {
        policy = ConflictPolicy.SIBLINGS;
        RecordingListener first = put("a", Context.EMPTY);
        loop.runAll();
        assertThat(restore(KeyRecord.EMPTY, first.assigned.greatestHlc())).containsExactly("lost");
        assertThat(replica.repair().digest(KEY)).as("the key is absent").isZero();
        assertThat(store.writesDiscarded()).isTrue();
        RecordingListener refused = put("b", Context.EMPTY);
        loop.runAll();
        assertThat(refused.events).containsExactly("CANNOT_SAY");

        assertThat(merge(first.assigned).events).containsExactly("durable");
        RecordingListener again = put("b", Context.EMPTY);
        loop.runAll();
        assertThat(again.assigned.siblings())
                .as("the recovered sibling is kept")
                .hasSize(2);
    }

    @Test
    void replacesLostRecordWithOlderVersionFromPeers() {
        write(record(9, "new"), 1);
        loop.runAll();
        assertThat(restore(record(5, "old"), 9)).containsExactly("lost");
        RecordingListener read = read();
        loop.runAll();
        assertThat(read.events).containsExactly("values old");
        assertThat(store.writesDiscarded())
                .as("the lost dot belonged to another store")
                .isFalse();
        assertThat(put("own", Context.EMPTY).events).contains("stamped");
    }

    @Test
    void malformedIndexMetadataRefusesRequestsUntilRebuilt() {
        KeyRecord record = new KeyRecord(
                KeyOwnership.LEADERLESS,
                List.of(Sibling.value(new Dot(5, OTHER), new byte[1])),
                Context.of(new Dot(5, OTHER)));
        byte[] encoded = RecordCodec.encode(record);
        store.append(0, KEY, new byte[] {1, 2, 3}, encoded, 5, result -> {});
        loop.runAll();
        RecordingListener told = new RecordingListener();
        replica.read(KEY, 1, Integer.MAX_VALUE, told);
        replica.queryVersion(KEY, 1, dot -> told.events.add("dot"), told::refused);
        replica.write(KEY, record, encoded, 1, told);
        assertThat(replica.repair().buildTree(10)).isFalse();
        assertThat(told.events).containsExactly("RECOVERING", "RECOVERING", "RECOVERING");

        store.append(0, KEY, RecordCodec.encode(record.meta()), encoded, 5, result -> {});
        loop.runAll();
        store.finishRebuild(0);
        replica.queryVersion(KEY, 1, dot -> told.events.add("dot"), told::refused);
        assertThat(told.events).endsWith("dot");
    }

    @Test
    void refusesKeyScanOverMalformedIndexMetadata() {
        store.append(0, KEY, new byte[] {1, 2, 3}, new byte[1], 5, result -> {});
        loop.runAll();
        assertThat(replica.find(KeyRange.ALL, Optional.empty(), 10, 1))
                .isEqualTo(new FoundKeys.Refused(Refusal.RECOVERING));
        assertThat(replica.keys(Optional.empty(), 10, 1)).isEqualTo(new ListedKeys.Refused(Refusal.RECOVERING));
    }

    @Test
    void queuesMalformedStoredRecordForRepair() {
        KeyRecord record = new KeyRecord(
                KeyOwnership.LEADERLESS,
                List.of(Sibling.value(new Dot(5, OTHER), new byte[1])),
                Context.of(new Dot(5, OTHER)));
        store.append(0, KEY, RecordCodec.encode(record.meta()), new byte[] {1, 2, 3}, 5, result -> {});
        loop.runAll();
        policy = ConflictPolicy.SIBLINGS;
        KeyRecord beside = new KeyRecord(
                KeyOwnership.LEADERLESS,
                List.of(Sibling.value(new Dot(6, THIRD), new byte[1])),
                Context.of(new Dot(6, THIRD)));
        RecordingListener told = new RecordingListener();
        replica.write(KEY, beside, RecordCodec.encode(beside), 1, told);
        loop.runAll();
        assertThat(told.events).containsExactly("CANNOT_SAY");
        assertThat(replica.repair().corrupt().take()).isEqualTo(KEY);
    }

    @Test
    void aKeyWithAnUncommittedRaftEntryIsReportedAsFencedWithoutAFence() {
        replica.stateMachine().attach(new RaftStateMachine.UnstoredEntries() {
            @Override
            public void forEachUnapplied(BiConsumer<Key, RecordMeta> record) {}

            @Override
            public boolean has(Key key) {
                return key.equals(KEY);
            }

            @Override
            public RecordView committed(Key key) {
                return null;
            }

            @Override
            public void forEach(BiConsumer<Key, RecordMeta> record) {}
        });

        assertThat(replica.ownership(KEY, RecordView.ABSENT)).isEqualTo(KeyOwnership.FENCED);
        assertThat(replica.ownership(Key.of("another"), RecordView.ABSENT)).isEqualTo(KeyOwnership.LEADERLESS);
    }

    @Test
    void aFencedKeyRefusesTheWriteBackOfARead() {
        replica.stateMachine().fence(KEY, 1, new RecordingListener());
        loop.runAll();
        KeyRecord record = record(5_000, "a");
        RecordingListener writtenBack = new RecordingListener();

        replica.writeBack(KEY, record, RecordCodec.encode(record), 1, true, writtenBack);
        loop.runAll();

        assertThat(writtenBack.events).as("the write-back of a read").containsExactly("OWNED");
    }

    @Test
    @Tag("tier2")
    void aWriteBackThatIgnoresTheFenceIsDetected() {
        Throwable failure = PlantedFault.QUORUMS_WRITE_BACK_OWNED_KEYS.apply(
                () -> catchThrowable(this::aFencedKeyRefusesTheWriteBackOfARead));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[the write-back of a read]");
    }

    @Test
    void aTombstoneThatRaftOwnsIsNotCollected() {
        Dot dot = new Dot(20, OTHER);
        assertThat(merge(new KeyRecord(KeyOwnership.OWNED, List.of(Sibling.tombstone(dot)), Context.of(dot))).events)
                .containsExactly("durable");
        replica.repair().buildTree(1_000);
        raiseWatermark(20);

        assertThat(replica.repair()
                        .collect(Optional.empty(), 100, Long.MAX_VALUE)
                        .keys())
                .as("the collected keys")
                .isZero();
    }

    @Test
    @Tag("tier2")
    void theCollectionOfAnOwnedTombstoneIsDetected() {
        Throwable failure =
                PlantedFault.COLLECT_OWNED_KEYS.apply(() -> catchThrowable(this::aTombstoneThatRaftOwnsIsNotCollected));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[the collected keys]");
    }
}
