package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RetentionRule.Candidate;
import io.kvcluster.node.storage.log.Relocation;
import io.kvcluster.node.storage.log.SegmentRewrite;
import io.kvcluster.node.storage.log.SegmentSummary;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compacts the records of one segment. The shards decide which records are live, and {@link ShadowRetentionRule} decides which
 * of the others to retain.
 */
final class RecordRewrite implements SegmentRewrite {
    private final Shard[] shards;
    private final Loop logLoop;
    private final IndexRecovery indexes;
    private final Watermarks watermarks;
    private final long rebuildsBefore;
    private final RetentionRule.Factory rule;
    /** Records whose keys are in no index. */
    private final UnindexedRecords unindexed = new UnindexedRecords();

    private final List<Drop> drops = new ArrayList<>();

    /** A partition drop, with its original LSN and its offset in the segment. */
    private record Drop(int partition, long lsn, int offset) {}

    RecordRewrite(
            Shard[] shards, Loop logLoop, IndexRecovery indexes, Watermarks watermarks, RetentionRule.Factory rule) {
        this.watermarks = watermarks;
        this.shards = shards;
        this.logLoop = logLoop;
        this.indexes = indexes;
        this.rebuildsBefore = indexes.rebuilds();
        this.rule = rule;
    }

    @Override
    public void rewrite(List<StoredEntry> entries, Relocation relocation) {
        Map<Integer, List<StoredEntry>> byShard = new TreeMap<>();
        for (StoredEntry entry : entries) {
            if (entry.type() == RecordType.PARTITION_DROPPED) {
                drops.add(new Drop(entry.partition(), entry.lsn(), entry.at().offset()));
            } else {
                byShard.computeIfAbsent(entry.partition() % shards.length, absent -> new ArrayList<>())
                        .add(entry);
            }
        }
        byShard.forEach((number, some) -> {
            Shard shard = shards[number];
            relocation.beginSubtask();
            shard.postCompaction(() -> ShardRewrite.run(
                    shard,
                    some,
                    (absent, result) -> logLoop.post(() -> {
                        absent.forEach(this::add);
                        relocation.completeSubtask(result);
                    })));
        });
    }

    private void add(StoredEntry record) {
        if (!DeadRecords.mayBeLast(RecordPayload.meta(record), watermarks.upTo(record.partition()))) {
            return;
        }
        long hash = SegmentSummary.hash(record.partition(), RecordPayload.keyBytes(record));
        unindexed.add(hash, record.partition(), record.lsn(), record.at().offset());
    }

    @Override
    public boolean hasRetentionCandidates() {
        return unindexed.size > 0 || !drops.isEmpty();
    }

    @Override
    public List<Integer> offsetsToRetain(List<SegmentSummary> others) {
        RetentionRule retention = rule.of(others);
        List<Integer> offsets = new ArrayList<>();
        Map<Integer, Long> lastDrops = new HashMap<>();
        for (Drop drop : drops) {
            lastDrops.merge(drop.partition, drop.lsn, Math::max);
            if (retention.mustRetainDrop(drop.partition, drop.lsn)) {
                offsets.add(drop.offset);
            }
        }
        for (int i = 0; i < unindexed.size; i++) {
            Candidate each = unindexed.get(i);
            if (retention.mustRetain(each, lastDrops.getOrDefault(each.partition(), 0L))) {
                offsets.add(unindexed.offset(i));
            }
        }
        return offsets;
    }

    /** An index that was rebuilt during the round may again reference records that were treated as dead. */
    @Override
    public boolean isOutdated() {
        return indexes.isBusy() || indexes.rebuilds() != rebuildsBefore;
    }

    /** A list of key hash, partition, LSN and offset, packed into 24 bytes per record. */
    private static final class UnindexedRecords {
        private static final int WORDS = 3;
        private long[] words = new long[WORDS * 64];
        private int size;

        private void add(long hash, int partition, long lsn, int offset) {
            int at = size * WORDS;
            if (at == words.length) {
                words = Arrays.copyOf(words, words.length * 2);
            }
            words[at] = hash;
            words[at + 1] = lsn;
            words[at + 2] = (long) partition << Integer.SIZE | offset;
            size++;
        }

        private Candidate get(int index) {
            int at = index * WORDS;
            return new Candidate(words[at], (int) (words[at + 2] >> Integer.SIZE), words[at + 1]);
        }

        private int offset(int index) {
            return (int) words[index * WORDS + 2];
        }
    }
}
