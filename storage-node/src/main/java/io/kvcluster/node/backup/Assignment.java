package io.kvcluster.node.backup;

import io.kvcluster.proto.backup.ArchiveGap;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of one partition that this node archives. */
final class Assignment {
    final long assignedMillis;

    /** False until the archive was searched for a chain to continue. */
    boolean searched;

    @Nullable Chain chain;

    long uploadedFloor;

    /** The newest uploaded round. */
    Chunk.Round uploaded = Chunk.Round.NONE;

    /** Objects that were written earlier may be damaged. */
    long damagedBeforeMillis;

    private final List<ArchiveGap> gaps = new ArrayList<>(0);
    private long lastCutMillis;

    /** The last cut that followed no recent recovery point. */
    private long firstCutMillis;

    /** The last cut that lacks recent writes of a linked cluster. */
    private long laggingCutMillis;

    Assignment(long assignedMillis) {
        this.assignedMillis = assignedMillis;
    }

    /** Call before {@link #uploaded} includes the cut. */
    void onCutUploaded(Chunk.Cut cut, BackupSettings settings) {
        long millis = cut.millis();
        if (cut.linkLagMillis() > settings.rpo().toMillis() / 3) {
            laggingCutMillis = millis;
        }
        if (lastCutMillis != 0
                && millis - lastCutMillis > settings.roundInterval().toMillis()) {
            gaps.removeIf(gap -> gap.getBeforeMillis() < millis - settings.rpo().toMillis());
            gaps.add(ArchiveGap.newBuilder()
                    .setAfterMillis(lastCutMillis)
                    .setBeforeMillis(millis)
                    .build());
        }
        if (uploaded.beginMillis() < millis - settings.rpo().toMillis()) {
            firstCutMillis = millis;
        }
        lastCutMillis = millis;
    }

    /** Whether other nodes may not have uploaded any of its cuts yet. A restore needs a cut of all partitions. */
    boolean hasOnlyNewCuts(long nowMillis, long rpoMillis) {
        return nowMillis - firstCutMillis < rpoMillis * 2 / 3;
    }

    /** Whether a restore could lack recent writes of a linked cluster. It uses the newest cut that all nodes have uploaded. */
    boolean hasLaggingCut(long nowMillis, long rpoMillis) {
        return nowMillis - laggingCutMillis <= rpoMillis;
    }

    /** The known gaps between cuts within the objective. A cut that is overdue starts one without an end. */
    Stream<ArchiveGap> gaps(long nowMillis, long rpoMillis) {
        ArchiveGap overdue = lastCutMillis == 0 || lastCutMillis >= nowMillis - rpoMillis / 2
                ? null
                : ArchiveGap.newBuilder()
                        .setAfterMillis(lastCutMillis)
                        .setBeforeMillis(Long.MAX_VALUE)
                        .build();
        return Stream.concat(
                gaps.stream().filter(gap -> gap.getBeforeMillis() >= nowMillis - rpoMillis),
                Stream.ofNullable(overdue));
    }
}
