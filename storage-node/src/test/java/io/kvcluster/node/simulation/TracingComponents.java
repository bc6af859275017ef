package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.ForwardingRecordStore;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Wraps node components to trace each append and its result, and to record discarded replicas. It does not change their
 * behaviour.
 */
final class TracingComponents implements NodeComponents {
    private static final int NAME = 8;

    private final NodeComponents delegate;
    private final SimCluster cluster;
    private final SimMachine machine;

    TracingComponents(NodeComponents delegate, SimMachine machine) {
        this.delegate = delegate;
        this.cluster = machine.cluster;
        this.machine = machine;
    }

    static String text(byte[] encoded) {
        KeyRecord record = RecordCodec.decode(encoded);
        return record.siblings().stream().map(TracingComponents::text).toList()
                + switch (record.ownership()) {
                    case FENCED -> " fenced";
                    case OWNED -> " owned";
                    case RELEASED -> " released";
                    default -> "";
                }
                + " seen " + record.context();
    }

    private static String text(Sibling sibling) {
        byte[] value = sibling.value();
        String name = sibling.tombstone()
                ? "tombstone"
                : new String(value, 0, Math.min(NAME, value.length), StandardCharsets.UTF_8).strip();
        return name + " " + sibling.dot();
    }

    @Override
    public RecordStore records(Store store) {
        RecordStore records = delegate.records(store);
        return new ForwardingRecordStore(records) {
            @Override
            public void append(
                    int partition,
                    Key key,
                    byte[] meta,
                    byte[] record,
                    long hlc,
                    SpacePriority priority,
                    Consumer<AppendResult> done) {
                cluster.trace.log(machine.name, () -> "appends " + key + " = " + text(record));
                records.append(partition, key, meta, record, hlc, priority, result -> {
                    cluster.trace.log(machine.name, () -> "append of " + key + " ends " + result);
                    done.accept(result);
                });
            }

            @Override
            public void markSuspect(int partition, Loop caller, Runnable durable) {
                cluster.trace.log(machine.name, () -> "empties partition " + partition);
                Ring ring = machine.ring();
                // a joining store has already drained its earlier data
                machine.emptied |=
                        ring == null || !ring.joins(partition, store.identity().storeIdText());
                records.markSuspect(partition, caller, durable);
            }
        };
    }

    @Override
    public NodeRepair repair(RepairContext setup, RepairEvents events) {
        return delegate.repair(setup, events);
    }
}
