package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.Relocation;
import io.kvcluster.node.storage.log.SegmentRewrite;
import io.kvcluster.node.storage.log.SegmentSummary;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compacts the Raft data of one segment by relocating the live entries and states. Dead entries are never retained,
 * even if they invalidated others: the latest write of each Raft group is always live and records the bounds of its
 * log.
 */
final class RaftRewrite implements SegmentRewrite {
    private final Log log;
    private final RaftLogShard[] shards;

    RaftRewrite(Log log, RaftLogShard[] shards) {
        this.log = log;
        this.shards = shards;
    }

    @Override
    public void rewrite(List<StoredEntry> entries, Relocation relocation) {
        Map<Integer, List<StoredEntry>> byLoop = new TreeMap<>();
        for (StoredEntry entry : entries) {
            byLoop.computeIfAbsent(entry.partition() % shards.length, absent -> new ArrayList<>())
                    .add(entry);
        }
        byLoop.forEach((number, some) -> {
            relocation.beginSubtask();
            shards[number].loop().post(() -> rewrite(shards[number], some, relocation));
        });
    }

    private void rewrite(RaftLogShard shard, List<StoredEntry> entries, Relocation all) {
        Relocation relocation =
                log.newRelocation(shard.number(), result -> log.loop().post(() -> all.completeSubtask(result)));
        for (StoredEntry entry : entries) {
            RaftLogIndex logIndex = shard.indexOf(RaftEntryType.logOf(entry.type(), entry.partition()));
            Long index =
                    RaftEntryType.isEntry(entry.type()) ? (Long) entry.buffer().getLong(entry.payloadAt()) : null;
            Location from = entry.at();
            if (logIndex.isLive(index, from)) {
                relocation.add(entry, to -> logIndex.relocate(index, from, to));
            }
        }
        relocation.finish();
    }

    @Override
    public boolean hasRetentionCandidates() {
        return false;
    }

    @Override
    public List<Integer> offsetsToRetain(List<SegmentSummary> others) {
        return List.of();
    }
}
