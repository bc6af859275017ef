package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.proto.peer.ExchangeAnswer;
import io.kvcluster.proto.peer.ExchangeRequest;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Removes the tombstones of one partition that are at or below its watermark. Probes every other replica first and then
 * every five seconds, and stops if one is down, suspect or on a different ring. Runs on the partition's loop.
 */
final class TombstoneCollection {
    private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final PartitionRepair partition;
    private final RepairSide side;
    private final RepairQueries queries;
    private final int rows;
    private final RepairEvents events;
    private final Runnable done;
    private final long watermark;
    private Optional<Key> after = Optional.empty();
    private long askedNanos;
    private long askedUnder;
    private int unanswered;
    private boolean ended;

    TombstoneCollection(
            PartitionRepair partition, RepairQueries queries, int rows, RepairEvents events, Runnable done) {
        this.partition = partition;
        this.side = partition.side();
        this.queries = queries;
        this.rows = rows;
        this.events = events;
        this.done = done;
        this.watermark = side.repairedUpTo();
    }

    void start() {
        askedNanos = queries.nanos();
        askedUnder = partition.changedEpochNow();
        unanswered = partition.pairs().size();
        if (partition.pairs().isEmpty()) {
            slice();
            return;
        }
        for (Pair pair : partition.pairs()) {
            ExchangeRequest.Builder probe = ExchangeRequest.newBuilder()
                    .setProbe(true)
                    .setCoveredWithAll(partition.watermark().coveredWithAll())
                    .setRepairedUpTo(side.repairedUpTo())
                    .setLeaves(side.tree().leaves());
            queries.ask(
                    pair.storeId,
                    side.partition(),
                    PeerMessage.newBuilder().setExchangeRequest(probe),
                    0,
                    message -> answered(pair, message.getExchangeAnswer()),
                    why -> end());
        }
    }

    private void answered(Pair pair, ExchangeAnswer answer) {
        if (answer.getSuspect()) {
            end();
            return;
        }
        partition.watermark().heard(pair.storeId, answer.getCoveredWithAll());
        partition.watermark().heardWatermark(pair.storeId, answer.getRepairedUpTo());
        if (--unanswered == 0) {
            slice();
        }
    }

    private void slice() {
        boolean ringChanged = partition.changedEpochNow() != askedUnder;
        if (ended || ringChanged || side.suspect() || !partition.held() || partition.movesNow()) {
            end();
            return;
        }
        if (queries.nanos() - askedNanos > ASK_AGAIN_NANOS) {
            start();
            return;
        }
        RepairSide.Collected collected = side.collect(after, rows);
        if (collected.keys() > 0) {
            events.tombstonesCollected(collected.keys());
        }
        after = collected.upTo();
        if (after.isPresent()) {
            side.loop().post(this::slice);
        } else {
            partition.collected(watermark);
            end();
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            done.run();
        }
    }
}
