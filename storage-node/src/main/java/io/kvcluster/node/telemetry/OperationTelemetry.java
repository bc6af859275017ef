package io.kvcluster.node.telemetry;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.coordinator.OperationEvents.TxnPath;
import io.kvcluster.node.coordinator.OperationTrace;
import io.kvcluster.node.replica.ReplicaEvents;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/** Records coordinator and replica events as metrics and, if tracing is enabled, as spans. Thread-safe. */
public final class OperationTelemetry implements OperationEvents, ReplicaEvents {
    private final NodeMetrics metrics;
    private final Tracing tracing;
    private final boolean traced;
    private final LongAdder overloads = new LongAdder();

    public OperationTelemetry(NodeMetrics metrics, Tracing tracing) {
        this.metrics = metrics;
        this.tracing = tracing;
        this.traced = tracing.isEnabled();
    }

    /** Counts client operations and peer requests rejected since startup because an event loop was full. */
    public long overloads() {
        return overloads.sum();
    }

    @Override
    public void finished(ConsistencyLevel level, Kind kind, Outcome outcome, long nanos) {
        metrics.operations().finished(level, kind, outcome, nanos);
    }

    @Override
    public void transactionFinished(TxnPath path, Outcome outcome) {
        metrics.operations().transactionFinished(path, outcome);
    }

    @Override
    public void replayed() {
        metrics.operations().replayed();
    }

    @Override
    public boolean tracing() {
        return traced;
    }

    @Override
    public OperationTrace begin(Kind kind, int partition, String requestId) {
        return new TracedOperation(tracing.begin(kind, partition, requestId));
    }

    @Override
    public void within(ByteString context, Runnable work) {
        tracing.runInTrace(context.toByteArray(), work);
    }

    @Override
    public Runnable served(ByteString context, OperationTrace.Step step) {
        return tracing.startReplicaSpan(context.toByteArray(), step.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void quorumFailed(Kind kind) {
        metrics.operations().quorumFailed(kind);
    }

    @Override
    public void readRepaired(int replicas) {
        metrics.replication().readRepaired(replicas);
    }

    @Override
    public void overloaded() {
        overloads.increment();
    }

    @Override
    public void discarded(int siblings) {
        if (siblings > 0) {
            metrics.replication().conflictDiscarded(siblings);
        }
    }

    @Override
    public void discardedByOwner() {
        metrics.replication().writeDiscarded();
    }

    @Override
    public void kept(int siblings) {
        metrics.replication().conflictKept(siblings);
    }

    @Override
    public void resolved(int values) {
        metrics.replication().conflictResolved(values);
    }

    @Override
    public void failed(Failure why) {
        metrics.replication().resolverFailed(why.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void manySiblings(int siblings) {
        metrics.replication().manySiblings();
    }

    @Override
    public void dotReused() {
        metrics.replication().recordViolation(ConsistencyViolation.DOT_REUSE);
    }

    @Override
    public void checksumFailed() {
        metrics.replication().recordViolation(ConsistencyViolation.CHECKSUM);
    }

    @Override
    public void writeBelowWatermark() {
        metrics.replication().recordViolation(ConsistencyViolation.CLIENT_WRITE_BELOW_WATERMARK);
    }
}
