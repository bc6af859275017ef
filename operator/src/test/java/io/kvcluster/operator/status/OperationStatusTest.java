package io.kvcluster.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.Operation;
import io.kvcluster.operator.status.OperationStatus.Announcement;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OperationStatusTest {
    private static final String BEGIN = "2026-03-01T12:00:00Z";
    private static final Instant END = Instant.parse("2026-03-01T12:00:12Z");

    @Test
    void announcesOnlyStartAndFinish() {
        Operation up = operation("ScaleUp", "6 members", 1L << 28, BEGIN);
        assertThat(OperationStatus.announcements(null, up, END))
                .containsExactly(new Announcement(
                        "ScaleUp", "rebalance started towards 6 members; see status.operation for progress"));
        assertThat(OperationStatus.announcements(up, operation("ScaleUp", "6 members", 1L << 29, BEGIN), END))
                .isEmpty();
        assertThat(OperationStatus.announcements(up, null, END))
                .containsExactly(
                        new Announcement(
                                "ScaleUpDone",
                                "rebalance finished with 6 members: 48 replicas copied, about 268435456 bytes, in 12 s (48 s per GiB)"));
        assertThat(OperationStatus.announcements(null, null, END)).isEmpty();
    }

    @Test
    void announcesNewGoalWithoutFinishingTheOldOne() {
        assertThat(OperationStatus.announcements(
                        operation("ScaleUp", "6 members", 5, BEGIN),
                        operation("ScaleDown", "3 members", 5, BEGIN),
                        END))
                .extracting(Announcement::reason)
                .containsExactly("ScaleDown");
    }

    @Test
    void replacementFinishesWhenAnotherOperationFollows() {
        Operation replace = operation("Replace", "4 members", 1L << 30, BEGIN);
        assertThat(OperationStatus.announcements(replace, operation("ScaleUp", "4 members", 1L << 30, BEGIN), END))
                .containsExactly(new Announcement(
                        "ReplaceDone",
                        "member replacement finished and all partitions are fully replicated: 48 replicas copied, about"
                                + " 1073741824 bytes, in 12 s (12 s per GiB)"));
        assertThat(OperationStatus.announcements(replace, null, END))
                .extracting(Announcement::reason)
                .containsExactly("ReplaceDone");
        assertThat(OperationStatus.announcements(replace, replace, END)).isEmpty();
    }

    @Test
    void omitsUnknownDurationAndRate() {
        assertThat(done(0, BEGIN)).endsWith("48 replicas copied, about 0 bytes, in 12 s");
        assertThat(done(5, null)).endsWith("48 replicas copied, about 5 bytes");
        assertThat(done(0, "2026-03-01T12:00:13Z")).as("the clock was set back").endsWith("in 0 s");
    }

    @Test
    void omitsRateOfSmallTransfers() {
        assertThat(done(2304, BEGIN)).endsWith("about 2304 bytes, in 12 s");
        assertThat(done((64L << 20) - 1, BEGIN)).endsWith("in 12 s");
        assertThat(done(64L << 20, BEGIN)).endsWith("in 12 s (192 s per GiB)");
    }

    @Test
    void eventsNameTheReplicationFactorAndTheReplacement() {
        String goal = "4 members, 3 copies, quorums 2/2";
        assertThat(OperationStatus.announcements(null, operation("Replace", goal, 5, BEGIN), END))
                .extracting(Announcement::text)
                .containsExactly("member replacement started towards 4 members, replication factor 3, quorums 2/2;"
                        + " see the AdvanceRing event for the member and status.operation for progress");
        assertThat(OperationStatus.announcements(operation("ScaleUp", goal, 5, BEGIN), null, END)
                        .getFirst()
                        .text())
                .startsWith("rebalance finished with 4 members, replication factor 3, quorums 2/2: ");
    }

    private static String done(long bytes, @Nullable String since) {
        return OperationStatus.announcements(operation("ScaleUp", "6 members", bytes, since), null, END)
                .getFirst()
                .text();
    }

    private static Operation operation(String type, String goal, long bytesTotal, @Nullable String since) {
        return new Operation(type, goal, 0, 48, 48, 0, bytesTotal, 2, List.of(), List.of(), null, since);
    }
}
