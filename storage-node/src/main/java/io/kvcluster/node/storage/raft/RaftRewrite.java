package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.Copies;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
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
    private final LoopBooks[] loops;

    RaftRewrite(Log log, LoopBooks[] loops) {
        this.log = log;
        this.loops = loops;
    }

    @Override
    public void rewrite(List<StoredEntry> entries, Copies copies) {
        Map<Integer, List<StoredEntry>> byLoop = new TreeMap<>();
        for (StoredEntry entry : entries) {
            byLoop.computeIfAbsent(entry.partition() % loops.length, absent -> new ArrayList<>())
                    .add(entry);
        }
        byLoop.forEach((number, some) -> {
            copies.begun();
            loops[number].loop().post(() -> rewrite(loops[number], some, copies));
        });
    }

    private void rewrite(LoopBooks books, List<StoredEntry> entries, Copies all) {
        Copies copies = log.copies(books.number(), result -> log.loop().post(() -> all.ended(result)));
        for (StoredEntry entry : entries) {
            PartitionBook book = books.book(entry.partition());
            Long index =
                    entry.type() == RaftEntryType.ENTRY ? (Long) entry.from().getLong(entry.payloadAt()) : null;
            Location from = entry.at();
            if (book.needs(index, from)) {
                copies.add(entry, to -> book.moved(index, from, to));
            }
        }
        copies.end();
    }

    @Override
    public boolean isUndecided() {
        return false;
    }

    @Override
    public List<Integer> survivors(List<SegmentSummary> others) {
        return List.of();
    }
}
