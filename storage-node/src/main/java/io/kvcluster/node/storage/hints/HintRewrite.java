package io.kvcluster.node.storage.hints;

import io.kvcluster.node.storage.log.Copies;
import io.kvcluster.node.storage.log.SegmentRewrite;
import io.kvcluster.node.storage.log.SegmentSummary;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.List;

/** Compacts the hints of one segment. A hint is live if the {@link HintBook} points to its location. */
final class HintRewrite implements SegmentRewrite {
    private final HintBook book;
    private final List<Done> dones = new ArrayList<>();

    /** An acknowledgement that no later one supersedes, with its offset in the segment. */
    private record Done(long target, long upTo, int offset) {}

    HintRewrite(HintBook book) {
        this.book = book;
    }

    @Override
    public void rewrite(List<StoredEntry> entries, Copies copies) {
        for (StoredEntry entry : entries) {
            long target = HintPayload.target(entry);
            if (entry.type() == HintType.HINT) {
                HintBook.Kept kept = book.get(target, entry.lsn());
                if (kept != null && kept.at().equals(entry.at())) {
                    copies.add(entry, at -> book.moved(target, entry.lsn(), entry.at(), at));
                }
            } else {
                long upTo = Math.min(HintPayload.doneUpTo(entry), entry.lsn() - 1);
                if (upTo >= book.doneUpTo(target)) {
                    dones.add(new Done(target, upTo, entry.at().offset()));
                }
            }
        }
    }

    @Override
    public boolean isUndecided() {
        return !dones.isEmpty();
    }

    @Override
    public List<Integer> survivors(List<SegmentSummary> others) {
        return dones.stream()
                .filter(done -> others.stream().anyMatch(other -> other.first(HintType.HINT, done.target) <= done.upTo))
                .map(Done::offset)
                .toList();
    }
}
