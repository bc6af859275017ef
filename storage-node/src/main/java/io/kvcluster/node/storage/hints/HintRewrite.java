package io.kvcluster.node.storage.hints;

import io.kvcluster.node.storage.log.Relocation;
import io.kvcluster.node.storage.log.SegmentRewrite;
import io.kvcluster.node.storage.log.SegmentSummary;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.List;

/** Compacts the hints of one segment. A hint is live if the {@link HintIndex} points to its location. */
final class HintRewrite implements SegmentRewrite {
    private final HintIndex index;
    private final List<Acknowledgement> acknowledgements = new ArrayList<>();

    /** An acknowledgement that no later one supersedes, with its offset in the segment. */
    private record Acknowledgement(long target, long upTo, int offset) {}

    HintRewrite(HintIndex index) {
        this.index = index;
    }

    @Override
    public void rewrite(List<StoredEntry> entries, Relocation relocation) {
        for (StoredEntry entry : entries) {
            long target = HintPayload.target(entry);
            if (entry.type() == HintType.HINT) {
                HintIndex.StoredHint kept = index.get(target, entry.lsn());
                if (kept != null && kept.at().equals(entry.at())) {
                    relocation.add(entry, at -> index.relocate(target, entry.lsn(), entry.at(), at));
                }
            } else {
                long upTo = Math.min(HintPayload.acknowledgedUpTo(entry), entry.lsn() - 1);
                if (upTo >= index.acknowledgedUpTo(target)) {
                    acknowledgements.add(
                            new Acknowledgement(target, upTo, entry.at().offset()));
                }
            }
        }
    }

    @Override
    public boolean hasRetentionCandidates() {
        return !acknowledgements.isEmpty();
    }

    @Override
    public List<Integer> offsetsToRetain(List<SegmentSummary> others) {
        return acknowledgements.stream()
                .filter(done ->
                        others.stream().anyMatch(other -> other.firstLsn(HintType.HINT, done.target) <= done.upTo))
                .map(Acknowledgement::offset)
                .toList();
    }
}
