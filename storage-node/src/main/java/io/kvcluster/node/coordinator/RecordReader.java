package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads whole records for the change feed. These reads are not counted as client operations and yield to them. */
public final class RecordReader {
    private final Coordinator coordinator;
    private final ReplicaSet.NodeServices node;
    private final Supplier<ConflictPolicy> policies;
    private final List<PartitionReplica> replicas;

    RecordReader(Coordinator coordinator, Coordination.Setup setup) {
        this.coordinator = coordinator;
        this.node = coordinator.node;
        this.policies = setup.policies();
        this.replicas = setup.replicas();
    }

    /**
     * Reads the key at level quorum. Call on the partition's loop; {@code done} runs there, and receives null if the read
     * fails.
     *
     * <p><b>Must</b>: the result includes the local record, even if the other replicas form a quorum first. The feed treats
     * everything that this replica reported as delivered.
     *
     * @param isValid checked after any wait for memory; the read fails if it is false
     */
    public void read(
            int partition, Key key, long deadlineNanos, BooleanSupplier isValid, Consumer<@Nullable ReadRecord> done) {
        // The local record is held while the quorum is read.
        coordinator.readMemory.acquire(ReadMemory.Stage.ON_REPLICA, partition, key, 2, deadlineNanos, lease -> {
            if (lease == null || !isValid.getAsBoolean()) {
                Optional.ofNullable(lease).ifPresent(MemoryLease::close);
                done.accept(null);
            } else {
                readNow(partition, key, deadlineNanos, read -> lease.closeFor(() -> done.accept(read)));
            }
        });
    }

    private void readNow(int partition, Key key, long deadlineNanos, Consumer<@Nullable ReadRecord> done) {
        Ring ring = node.rings().current();
        PartitionReplica replica = replicas.get(partition);
        Command.Get get =
                new Command.Get(key, new RequestContext(ConsistencyLevel.QUORUM, deadlineNanos, "", false, null));
        Consumer<RecordRead> finished = read -> done.accept(read.result());
        RecordMeta visible = replica.stateMachine().visibleMeta(key);
        if (ring.isWrittenByLeader(partition)
                || (visible != null && visible.ownership().requiresLeader())) {
            // The leader's result is final: a local version that it lacks can never take effect.
            coordinator.readRecord(get, RecordRead.fromLeader(finished));
            return;
        }
        replica.read(key, ring.epoch(), Integer.MAX_VALUE, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] encoded = held.encoded();
                KeyRecord local = encoded == null ? null : replica.decodeOrReportCorrupt(key, encoded);
                if (encoded != null && local == null) {
                    done.accept(null);
                } else if (replica.ownership(key, held).requiresLeader()) {
                    coordinator.readRecord(get, RecordRead.fromLeader(finished));
                } else {
                    coordinator.readRecord(get, RecordRead.including(local, finished));
                }
            }

            @Override
            public void refused(Refusal why) {
                done.accept(null);
            }
        });
    }

    /** Converts a record to the result of a GET, applying any custom resolver. Call on {@code loop}; {@code then} runs there. */
    public void present(Key key, ReadRecord read, Loop loop, Consumer<Outcome.Read> then) {
        Outcome.ServingInfo servedBy = new Outcome.ServingInfo(node.name(), ConsistencyLevel.QUORUM, 0, 0);
        node.resolution()
                .view(
                        key,
                        policies.get().view(read.record()),
                        read.decidedMillis(),
                        loop,
                        seen -> then.accept(node.contexts().read(key, seen, read.decidedMillis(), servedBy)));
    }
}
