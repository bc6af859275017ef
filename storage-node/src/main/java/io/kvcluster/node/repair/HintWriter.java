package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.ring.Ring;
import java.util.HexFormat;

/**
 * Stores a hint for a write that a replica missed. If the hint cannot be stored, schedules a repair session instead.
 * Runs on the partition's loop.
 */
final class HintWriter {
    private final RepairContext setup;
    private final RepairEvents events;

    HintWriter(RepairContext setup, RepairEvents events) {
        this.setup = setup;
        this.events = events;
    }

    static long target(String storeId) {
        return HexFormat.fromHexDigitsToLong(storeId);
    }

    static String storeId(long target) {
        return HexFormat.of().toHexDigits(target);
    }

    void storeHint(PartitionRepair partition, Key key, byte[] record, long hlc, String storeId, Loop loop) {
        Ring ring = setup.node().rings().get();
        if (ring == null || !ring.isHolder(partition.partition(), storeId)) {
            events.hintDropped();
            return;
        }
        setup.hints().append(target(storeId), partition.partition(), key, record, hlc, loop, result -> {
            switch (result) {
                case HintLog.AppendResult.Stored _ -> events.hintStored();
                case HintLog.AppendResult.Full _ -> onHintDropped(partition, storeId);
                case HintLog.AppendResult.Refused _ -> onHintDropped(partition, storeId);
            }
        });
    }

    private void onHintDropped(PartitionRepair partition, String storeId) {
        events.hintDropped();
        partition.markDirty(storeId);
    }
}
