package io.kvcluster.node.repair;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Starts hint replays, one at a time, for the stores assigned to one loop. Runs on that loop. */
final class HintReplayScheduler {
    private static final long REPLAY_PAUSE_NANOS = 1_000_000_000;

    private final int loopNumber;
    private final RepairContext setup;
    private final RepairEvents events;
    private final RepairClient client;
    private final Loop loop;
    private final BiConsumer<Integer, String> markDirty;
    private final Map<String, Long> notBefore = new TreeMap<>();
    private boolean replaying;

    /**
     * @param loopNumber the loop number
     * @param markDirty called with each partition that needs a repair session with a store; the partition may belong to any
     *     loop
     */
    HintReplayScheduler(
            int loopNumber,
            RepairContext setup,
            RepairEvents events,
            RepairClient client,
            BiConsumer<Integer, String> markDirty) {
        this.loopNumber = loopNumber;
        this.setup = setup;
        this.events = events;
        this.client = client;
        this.loop = setup.node().loops().get(loopNumber);
        this.markDirty = markDirty;
    }

    /** Starts a replay for the next store that has hints to deliver or discard, unless a replay is running. */
    void startNext(Ring ring) {
        HintLog.Report report = setup.hints().report();
        if (replaying || !report.recovered()) {
            return;
        }
        long now = setup.node().clock().nanos();
        for (Map.Entry<Long, HintLog.Target> each : new TreeMap<>(report.targets()).entrySet()) {
            long target = each.getKey();
            String storeId = HintWriter.storeId(target);
            boolean mine = Long.remainderUnsigned(target, setup.node().loops().size()) == loopNumber;
            if (!mine || each.getValue().hints() == 0 || notBefore.getOrDefault(storeId, now) - now > 0) {
                continue;
            }
            if (ring.member(storeId).isEmpty()) {
                replaying = true;
                setup.hints().discardAll(target, loop, () -> replaying = false);
                events.hintDropped();
                return;
            }
            boolean up = setup.node().peers().isUp(storeId);
            if (up || hasExpiredHints(each.getValue())) {
                replaying = true;
                new HintReplay(setup, events, client, loop, storeId, !up, markDirty, () -> onReplayEnded(storeId))
                        .start();
                return;
            }
        }
    }

    private boolean hasExpiredHints(HintLog.Target target) {
        return setup.node().clock().wallMillis() - Hlc.millis(target.oldestHlc())
                > setup.config().hintWindow().toMillis();
    }

    private void onReplayEnded(String storeId) {
        replaying = false;
        notBefore.put(storeId, setup.node().clock().nanos() + REPLAY_PAUSE_NANOS);
    }
}
