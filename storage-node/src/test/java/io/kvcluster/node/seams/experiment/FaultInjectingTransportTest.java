package io.kvcluster.node.seams.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimNetwork;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node a has fault injection and node b does not. Frames are strings. */
class FaultInjectingTransportTest {
    private final SimWorld world = new SimWorld(7);
    private final SimNetwork<String> network = new SimNetwork<>(world);
    private final Transport<String> plain = network.join("b");
    private Faults faults = Faults.NONE;
    private final FaultInjectingTransport<String> faulty = new FaultInjectingTransport<>(
            network.join("a"), () -> faults, new SimClock(world), new SimLoop(world, "experiment", 64), String::length);

    /** One end of a link, which records the frames that it receives. */
    private static final class LinkEnd implements Transport.Listener<String> {
        private final List<String> receivedFrames = new ArrayList<>();
        private final ArrayDeque<String> toSend = new ArrayDeque<>();
        private Transport.Link<String> link;
        private String closeReason = "";

        void send(String word) {
            toSend.add(word);
            link.wake();
        }

        @Override
        public void opened(Transport.Link<String> opened) {
            link = opened;
        }

        @Override
        public void received(String word) {
            assertThat(closeReason).isEmpty();
            receivedFrames.add(word);
        }

        @Override
        public void ready() {
            while (link.isReady() && !toSend.isEmpty()) {
                link.send(toSend.poll());
            }
        }

        @Override
        public void closed(String why) {
            assertThat(closeReason).isEmpty();
            closeReason = why;
        }

        boolean isOpen() {
            return link != null && closeReason.isEmpty();
        }
    }

    private final LinkEnd a = new LinkEnd();
    private final LinkEnd b = new LinkEnd();

    private void linkFromAToB() {
        plain.accept(link -> b);
        faulty.connect("b", false, a);
        world.runForMillis(10);
        assertThat(a.isOpen() && b.isOpen()).isTrue();
    }

    private void linkFromBToA() {
        faulty.accept(link -> a);
        plain.connect("a", false, b);
        world.runForMillis(10);
        assertThat(a.isOpen() && b.isOpen()).isTrue();
    }

    private void injectFaults(String text) {
        faults = Faults.parse(text);
        faulty.faultsChanged();
        world.runForMillis(10);
    }

    private void sendFromBothEnds(String word) {
        a.send(word);
        b.send(word);
        world.runForMillis(20);
    }

    @Test
    void withoutFaultsEverythingPassesBothWays() {
        linkFromAToB();
        sendFromBothEnds("one");
        assertThat(a.receivedFrames).containsExactly("one");
        assertThat(b.receivedFrames).containsExactly("one");
        a.link.close("done");
        world.runForMillis(10);
        assertThat(List.of(a.closeReason, b.closeReason)).containsExactly("done", "done");
    }

    @Test
    void aCutBlocksBothDirectionsAndQueuedFramesArriveInOrderAfterHealing() {
        linkFromBToA();
        sendFromBothEnds("one");
        injectFaults("peers.cut=both");
        sendFromBothEnds("two");
        sendFromBothEnds("three");
        world.runForMillis(3_000);
        assertThat(a.receivedFrames).containsExactly("one");
        assertThat(b.receivedFrames).containsExactly("one");

        injectFaults("");
        sendFromBothEnds("four");
        assertThat(a.receivedFrames).containsExactly("one", "two", "three", "four");
        assertThat(b.receivedFrames).containsExactly("one", "two", "three", "four");
    }

    @Test
    void aOneWayCutLetsTheOtherWayThrough() {
        linkFromAToB();
        injectFaults("peers.cut=to");
        sendFromBothEnds("x");
        assertThat(a.receivedFrames).containsExactly("x");
        assertThat(b.receivedFrames).isEmpty();

        injectFaults("peers.cut=from");
        sendFromBothEnds("y");
        assertThat(a.receivedFrames).containsExactly("x");
        assertThat(b.receivedFrames).containsExactly("x", "y");
    }

    @Test
    void aCloseDoesNotCrossACut() {
        linkFromAToB();
        injectFaults("peers.cut=both");
        a.link.close("silent");
        world.runForMillis(500);
        assertThat(a.closeReason).isEqualTo("silent");
        assertThat(b.isOpen()).isTrue();
        injectFaults("");
        assertThat(b.isOpen()).isFalse();
    }

    @Test
    void aRemoteCloseIsDeliveredAfterHealingUnlessTheLinkWasClosedLocally() {
        linkFromAToB();
        injectFaults("peers.cut=from");
        b.link.close("silent");
        world.runForMillis(500);
        assertThat(a.isOpen()).isTrue();
        a.link.close("silent too");
        world.runForMillis(10);
        assertThat(a.closeReason).isEqualTo("silent too");

        injectFaults("");
        LinkEnd again = new LinkEnd();
        faulty.connect("b", false, again);
        world.runForMillis(10);
        injectFaults("peers.cut=from");
        b.closeReason = "";
        b.link.close("silent");
        world.runForMillis(500);
        assertThat(again.isOpen()).isTrue();
        injectFaults("");
        assertThat(again.closeReason).isNotEmpty();
    }

    @Test
    void diallingThroughACutTimesOutWithoutReachingThePeer() {
        plain.accept(link -> b);
        injectFaults("peers.cut=to");
        faulty.connect("b:50052", false, a);
        world.runForMillis(1_900);
        assertThat(a.closeReason).isEmpty();
        world.runForMillis(200);
        assertThat(a.closeReason).contains("timed out");
        assertThat(b.link).isNull();
    }

    @Test
    void aLinkThatComesInWhileCutOffIsIgnoredUntilTheCutHeals() {
        faulty.accept(link -> {
            throw new AssertionError("heard of a link through a cut");
        });
        injectFaults("peers.cut=both");
        plain.connect("a", false, b);
        world.runForMillis(1_000);
        b.send("hello?");
        world.runForMillis(1_000);
        assertThat(b.receivedFrames).isEmpty();
        assertThat(b.isOpen()).isTrue();
        injectFaults("");
        assertThat(b.isOpen()).isFalse();
    }

    @Test
    void onASlowLinkEachFrameIsLateAndTheOrderStays() {
        linkFromAToB();
        injectFaults("peers.delay-millis=100");
        IntStream.range(0, 50).forEach(i -> a.send("w" + i));
        world.runForMillis(95);
        assertThat(b.receivedFrames).isEmpty();
        world.runForMillis(50);
        assertThat(b.receivedFrames)
                .containsExactlyElementsOf(
                        IntStream.range(0, 50).mapToObj(i -> "w" + i).toList());
        b.send("back");
        world.runForMillis(95);
        assertThat(a.receivedFrames).isEmpty();
        world.runForMillis(20);
        assertThat(a.receivedFrames).containsExactly("back");
    }

    @Test
    void backpressureBoundsTheFramesQueuedBehindACut() {
        linkFromAToB();
        injectFaults("peers.cut=to");
        String large = "x".repeat(100_000);
        IntStream.range(0, 100).forEach(i -> a.toSend.add(large));
        a.link.wake();
        world.runForMillis(100);
        assertThat(a.toSend).hasSizeBetween(90, 96);
        assertThat(a.link.isReady()).isFalse();
        injectFaults("");
        world.runForMillis(1_000);
        assertThat(b.receivedFrames).hasSize(100);
    }

    @Test
    void faultsAffectOnlyTheListedHosts() {
        linkFromAToB();
        injectFaults("peers.cut=both\npeers.hosts=c,d");
        sendFromBothEnds("one");
        assertThat(a.receivedFrames).containsExactly("one");
        assertThat(b.receivedFrames).containsExactly("one");
    }

    @Test
    void theHostOfAnAddressIsWithoutItsPort() {
        assertThat(List.of("h", "h:1", "127.0.0.1:50052", "[::1]:50052", "[::1]", "::1"))
                .map(FaultInjectingTransport::hostOf)
                .containsExactly("h", "h", "127.0.0.1", "::1", "::1", "::1");
    }
}
