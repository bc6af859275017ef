package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.replica.RestoreListener;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives a script direct access to one machine's replica of a partition. Each method runs the simulation until the replica responds. */
record ReplicaProbe(MoveScript script, SimMachine machine, int partition) {
    private static final long SEARCH_NANOS = 2_000_000_000;

    NodeCore core() {
        return Objects.requireNonNull(machine.core());
    }

    private PartitionReplica replica() {
        return core().replicas().get(partition);
    }

    KeyLister.Result list(KeyLister.Query question) {
        return call(done -> core().clients().list(question, done));
    }

    KeyLister.Result listKeys() {
        return list(new KeyLister.Query(partition, Optional.empty(), 100));
    }

    /** Searches the whole cluster, with this machine as the coordinator. */
    KeyFinder.Result search(Key prefix) {
        long deadline = machine.clock.nanos() + SEARCH_NANOS;
        return call(done -> machine.find(new KeyFinder.Query(prefix.bytes(), Optional.empty(), 100, deadline), done));
    }

    /** The stored record; empty if there is none. */
    KeyRecord record(Key key) {
        RecordView held = call(done -> replica().repair().readUnchecked(key, reader(done)));
        byte[] encoded = held.encoded();
        return encoded == null ? KeyRecord.EMPTY : RecordCodec.decode(encoded);
    }

    /** Delivers a record as anti-entropy repair does. */
    void merge(Key key, KeyRecord record) {
        boolean merged = call(done -> replica()
                .repair()
                .merge(
                        key,
                        record,
                        RecordCodec.encode(record),
                        script.ring().epoch(),
                        WriteListener.of(() -> done.accept(true), _ -> done.accept(false))));
        assertThat(merged).as("%s accepts the record", machine.name).isTrue();
    }

    /** Offers another replica's record in place of a corrupt one. Returns whether the replica rewrote its record. */
    boolean tryRestore(Key key, KeyRecord found) {
        return call(done -> replica()
                .repair()
                .restore(key, found, 0, script.ring().epoch(), new RestoreListener() {
                    @Override
                    public void restored() {
                        done.accept(true);
                    }

                    @Override
                    public void lost() {
                        done.accept(true);
                    }

                    @Override
                    public void refused(Refusal why) {
                        done.accept(false);
                    }
                }));
    }

    /** Fences a key, like a Raft leader that crashes before it proposes the key promotion. */
    void fence(Key key) {
        this.<RecordView>call(
                done -> replica().stateMachine().fence(key, script.ring().epoch(), reader(done)));
    }

    /** Like {@link #fence}, but returns whether the replica accepted the fence. */
    boolean tryFence(Key key) {
        return call(done -> replica().stateMachine().fence(key, script.ring().epoch(), new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                done.accept(true);
            }

            @Override
            public void refused(Refusal why) {
                done.accept(false);
            }
        }));
    }

    /** The timestamp up to which the replica claims to hold every write, including imported ones. */
    long coverage() {
        return call(done -> done.accept(core().repair().coverage(partition, false)));
    }

    /** The last Raft index whose record is durable in the replica. */
    long storedEntries() {
        return call(done -> done.accept(core().groups().storedIndex(partition).index()));
    }

    void raiseWatermark(long hlc) {
        this.<Boolean>call(done -> replica().repair().raiseRepairedUpTo(hlc, () -> done.accept(true)));
    }

    /** Marks the replica as repaired, as anti-entropy repair does. That does not restore its Raft log. */
    void clearSuspicion() {
        this.<Boolean>call(done -> replica().repair().clearSuspicion(() -> done.accept(true)));
    }

    /** Crashes the process if it runs, starts it, and waits until it has a ring. */
    void restart() {
        machine.kill();
        machine.boot();
        script.await(machine.name + " has restarted", () -> machine.ring() != null);
    }

    private static ReadListener reader(Consumer<RecordView> done) {
        return new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                done.accept(held);
            }

            @Override
            public void refused(Refusal why) {
                throw new AssertionError(why);
            }
        };
    }

    private <T> T call(Consumer<Consumer<T>> request) {
        List<T> responses = new ArrayList<>();
        replica().repair().loop().post(() -> request.accept(responses::add));
        script.await(machine.name + " responds", () -> !responses.isEmpty());
        return responses.getFirst();
    }
}
