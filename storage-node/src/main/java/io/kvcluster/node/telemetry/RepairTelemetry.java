package io.kvcluster.node.telemetry;

import io.kvcluster.node.repair.RepairEvents;

/** Records repair events as metrics. */
public final class RepairTelemetry implements RepairEvents {
    private final RepairMetrics metrics;
    private final ReplicationMetrics violations;

    public RepairTelemetry(RepairMetrics metrics, ReplicationMetrics violations) {
        this.metrics = metrics;
        this.violations = violations;
    }

    @Override
    public void hintStored() {
        metrics.hint(RepairMetrics.Hint.STORED);
    }

    @Override
    public void hintReplayed() {
        metrics.hint(RepairMetrics.Hint.REPLAYED);
    }

    @Override
    public void hintDropped() {
        metrics.hint(RepairMetrics.Hint.DROPPED);
    }

    @Override
    public void sessionEnded(SessionOutcome end) {
        metrics.sessionCompleted(end);
    }

    @Override
    public void keyRepaired() {
        metrics.keyRepaired();
    }

    @Override
    public void bytesTransferred(int bytes) {
        metrics.bytesMoved(bytes);
    }

    @Override
    public void tombstonesCollected(int keys) {
        metrics.tombstonesCollected(keys);
    }

    @Override
    public void possibleLoss() {
        metrics.possibleLoss();
    }

    @Override
    public void corruptRecordRepaired() {
        metrics.corruptRecordRepaired();
    }

    @Override
    public void damagedRecordLost() {
        metrics.possibleLoss();
    }

    @Override
    public void scrubbed(int records, long bytes, int damaged) {
        metrics.scrubbed(records, bytes);
        for (int i = 0; i < damaged; i++) {
            violations.recordViolation(ConsistencyViolation.CHECKSUM);
        }
    }
}
