package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.SHARED;
import static io.kvcluster.node.simulation.LinkScript.SHARED_KEY;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.LinkScript.get;
import static io.kvcluster.node.simulation.LinkScript.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.link.Links;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.change.DesiredLink;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Back pressure, pausing and the rate limit of a link. */
@Tag("slow")
class LinkFlowTest {
    private static final String VALUE = "x".repeat(1_000);
    private static final int KEYS = 1_000;
    static final String COPYING = "the secondary is still loading";

    /** The limit, plus the feed's limit for the reads that are running when it is reached. All keys would take 3 MB. */
    private static final long MAX_MEMORY_BYTES = LinkScript.MEMORY_BYTES + (1 << 20);

    enum Trouble {
        CUT,
        SLOW,
        LOSES_IMPORTS
    }

    @ParameterizedTest
    @EnumSource
    @Tag("tier2")
    @Tag("link")
    void aBadLinkNeitherDelaysWritesNorGrowsTheSendersMemory(Trouble trouble) {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        Links sender = StrongScript.core(first(link.east)).links();
        switch (trouble) {
            case CUT -> link.wan.cut();
            case SLOW -> link.wan.setLatencyMillis(170);
            case LOSES_IMPORTS -> link.wan.drop(_ -> true);
        }

        for (int i = 0; i < KEYS; i++) {
            long began = link.wan.run.world.nanos();
            put(link.east, key(i), VALUE);
            assertThat(link.wan.run.world.nanos() - began)
                    .as("virtual nanoseconds of a write")
                    .isLessThan(5_000_000);
            link.runForMillis(3);
            assertThat(sender.memoryBytes()).isLessThan(MAX_MEMORY_BYTES);
            assertThat(link.wan.bytesInFlight()).isLessThan(MAX_MEMORY_BYTES);
        }

        assertThat(sender.memoryBytes()).isPositive();
        link.wan.heal();
        link.wan.setLatencyMillis(5);
        link.deliver();
        link.deliver();
        assertThat(copied(link)).isEqualTo(KEYS);
        assertThat(sender.memoryBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pausingEitherClusterStopsBothDirectionsUntilItResumes(boolean primary) {
        LinkScript link = LinkScript.linked(3, 2, SHARED);
        SimLinkOperator paused = primary ? link.eastLink : link.westLink;
        paused.setPaused(true);
        link.east.await(
                "both clusters report the pause",
                () -> link.eastLink.allReport(LinkStatus.Connection.PAUSED)
                        && link.westLink.allReport(LinkStatus.Connection.PAUSED));

        put(link.east, key(0), "east");
        put(link.west, SHARED_KEY, "west");
        link.repair();

        assertThat(link.wan.imports()).isEmpty();
        StrongScript.refused(LinkScript.putSynchronously(link.east, key(1), "refused"), Reason.LINK_DOWN);
        paused.setPaused(false);
        link.deliver();
        assertThat(get(link.west, key(0))).containsExactly("east");
        assertThat(get(link.east, SHARED_KEY)).containsExactly("west");
    }

    @Test
    void theInitialCopyFollowsTheRateLimit() {
        int bytesPerSecond = 64 << 10;
        LinkScript link = new LinkScript(1, 1, List.of());
        IntStream.range(0, KEYS).forEach(i -> put(link.east, key(i), VALUE));
        link.eastLink.setDesired(new DesiredLink(Site.address("west"), List.of(), false, bytesPerSecond, false));

        link.link();

        List<SimWan.Import> imports = link.wan.imports();
        long bytes = imports.stream()
                .limit(imports.size() - 1L)
                .mapToLong(sent -> sent.request().getSerializedSize())
                .sum();
        double seconds = (imports.getLast().sentNanos() - imports.getFirst().sentNanos()) / 1e9;
        assertThat(bytes / seconds).isBetween(0.8 * bytesPerSecond, 1.1 * bytesPerSecond);
        assertThat(copied(link)).isEqualTo(KEYS);
    }

    @Test
    @Tag("tier2")
    @Tag("link")
    void aThrottledCopyFinishesWhileFeedsAreShortOfMemory() {
        FeedSettings scarce = new FeedSettings(
                1 << 20, 40_000, 64 << 10, 1_000, Duration.ofSeconds(1), Duration.ofSeconds(4), Duration.ofMillis(500));
        LinkScript link = new LinkScript(3, 1, List.of(), UnaryOperator.identity(), scarce);
        IntStream.range(0, KEYS).forEach(i -> put(link.east, key(i), "value"));
        link.wan.setLatencyMillis(100);

        link.eastLink.create();
        link.runForMillis(20_000);

        assertThat(link.west.ring().isLoading()).as(COPYING).isFalse();
        assertThat(copied(link)).isEqualTo(KEYS);
    }

    private static Key key(int number) {
        return Key.of("key-" + number);
    }

    private static int copied(LinkScript link) {
        return new Replicas(link.west.cluster).values(0).size();
    }
}
