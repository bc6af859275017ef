package io.kvcluster.node.repair;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Starts hint replays, one at a time, for the stores assigned to one loop. Runs on that loop. */
final class HintReplays {
    private static final long REST_NANOS = 1_000_000_000;

    private final int number;
    private final RepairSetup setup;
    private final RepairEvents events;
    private final RepairQueries queries;
    private final Loop loop;
    private final BiConsumer<Integer, String> dirty;
    private final Map<String, Long> notBefore = new TreeMap<>();
    private boolean replaying;

    /**
     * @param number the loop number
     * @param dirty called with each partition that needs a repair session with a store; the partition may belong to any
     *     loop
     */
    HintReplays(
            int number,
            RepairSetup setup,
            RepairEvents events,
            RepairQueries queries,
            BiConsumer<Integer, String> dirty) {
        this.number = number;
        this.setup = setup;
        this.events = events;
        this.queries = queries;
        this.loop = setup.node().loops().get(number);
        this.dirty = dirty;
    }

    /** Starts a replay for the next store that has hints to deliver or discard, unless a replay is running. */
    void next(Ring ring) {
        HintLog.Report kept = setup.hints().report();
        if (replaying || !kept.recovered()) {
            return;
        }
        long now = setup.node().clock().nanos();
        for (Map.Entry<Long, HintLog.Target> each : new TreeMap<>(kept.targets()).entrySet()) {
            long target = each.getKey();
            String storeId = HintWriter.storeId(target);
            boolean mine = Long.remainderUnsigned(target, setup.node().loops().size()) == number;
            if (!mine || each.getValue().hints() == 0 || notBefore.getOrDefault(storeId, now) - now > 0) {
                continue;
            }
            if (ring.member(storeId).isEmpty()) {
                replaying = true;
                setup.hints().drop(target, loop, () -> replaying = false);
                events.hintDropped();
                return;
            }
            boolean up = setup.node().peers().isUp(storeId);
            if (up || tooOld(each.getValue())) {
                replaying = true;
                new HintReplay(setup, events, queries, loop, storeId, !up, dirty, () -> ended(storeId)).start();
                return;
            }
        }
    }

    private boolean tooOld(HintLog.Target target) {
        return setup.node().clock().wallMillis() - Hlc.millis(target.oldestHlc())
                > setup.config().hintWindow().toMillis();
    }

    private void ended(String storeId) {
        replaying = false;
        notBefore.put(storeId, setup.node().clock().nanos() + REST_NANOS);
    }
}
