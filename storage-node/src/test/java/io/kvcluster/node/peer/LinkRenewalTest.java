package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.read;
import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.Renewal;
import io.kvcluster.proto.peer.RenewalStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links move to new connections, in virtual time. Node a dials, because it has the smaller store ID. */
class LinkRenewalTest {
    private PeerCluster cluster;
    private Node a;
    private Node b;

    private void start(long seed) {
        cluster = new PeerCluster(seed).start("a", "b").awaitLinked();
        a = cluster.get("a");
        b = cluster.get("b");
        cluster.world.runForMillis(5_000); // the duplicate link closes
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "a b"})
    @Tag("tier2")
    void messagesStayInOrderAndNoRequestFails(String outdated) {
        for (int seed = 0; seed < 20; seed++) {
            start(seed);
            bulkRequest(a, "b", "opens the lane");
            cluster.world.runForMillis(100);
            // A retransmission delays one connection, but not the other.
            cluster.network.lossPerMillion(seed % 2 == 0 ? 0 : 10_000);
            cluster.network.window(seed % 4 < 2 ? 2 : 16);
            long opened = a.peerNetwork.counters().linksOpened.sum();
            List<String> sent = new ArrayList<>();
            List<OutcomeRecorder> outcomes = new ArrayList<>();
            for (int millis = 0; millis < 1_500; millis++) {
                if (millis % 500 == 0) {
                    List.of(outdated.split(" ", -1)).forEach(cluster.network::outdateLinks);
                }
                sent.add("one-way " + millis);
                for (Node from : List.of(a, b)) {
                    String to = from == a ? "b" : "a";
                    assertThat(from.peerNetwork.sendOneWay(storeIdOf(to), read(sent.getLast())))
                            .isTrue();
                    assertThat(from.peerNetwork.isUp(storeIdOf(to))).isTrue();
                    outcomes.add(from.request(to, read("key"), millis % 2, 10_000));
                    outcomes.add(bulkRequest(from, to, "key"));
                }
                cluster.world.runForMillis(1);
            }
            cluster.world.runForMillis(5_000);

            assertThat(outcomes).as("seed " + seed).allMatch(each -> each.outcomes.equals(List.of("key")));
            assertThat(oneWayKeys(a)).as("seed " + seed).isEqualTo(sent);
            assertThat(oneWayKeys(b)).as("seed " + seed).isEqualTo(sent);
            assertThat(a.peerNetwork.counters().linksOpened.sum()).isEqualTo(opened);
            assertThat(cluster.network.outdatedLinkEnds()).isZero();
            assertThat(cluster.network.openLinkEnds()).isEqualTo(4);
        }
    }

    /** A watch holds its request for longer than any drain would last. */
    @Test
    void aPendingRequestGetsItsResponseOnTheNewConnection() {
        start(1);
        b.responseDelayMillis = 30_000;
        OutcomeRecorder pending = a.request("b", read("key"), 0, 60_000);
        cluster.world.runForMillis(10);

        cluster.network.outdateLinks("a");
        awaitRenewed();
        assertThat(pending.outcomes).isEmpty();
        cluster.world.runForMillis(30_000);
        assertThat(pending.outcomes).containsExactly("key");
    }

    @Test
    void renewalWhileBothSidesDialSettlesOnOneConnection() {
        for (int seed = 0; seed < 50; seed++) {
            cluster = new PeerCluster(seed);
            cluster.network.delayMicros(1_000, 150_000);
            cluster.start("a", "b");
            for (int i = 0; i < 20; i++) {
                cluster.world.runForMillis(50);
                cluster.network.outdateLinks(i % 2 == 0 ? "a" : "b");
            }
            cluster.world.runForMillis(10_000);

            OutcomeRecorder request = cluster.get("b").request("a", "key");
            cluster.world.runForMillis(1_000);
            assertThat(request.outcomes).as("seed " + seed).containsExactly("key");
            assertThat(cluster.network.outdatedLinkEnds()).as("seed " + seed).isZero();
            assertThat(cluster.network.openLinkEnds()).as("seed " + seed).isEqualTo(2);
        }
    }

    /** Frames 1 and 2 are the Hellos, 3 and 4 the last frames, and 5 is the first frame on the new connection. */
    @ParameterizedTest
    @CsvSource({
        "new,1,true", "new,2,true", "new,3,false", "new,4,false", "new,5,false",
        "old,1,false", "old,2,false", "old,3,false", "old,4,true", "old,5,true"
    })
    void aConnectionIsLostWhenAFrameOfTheRenewalArrives(String lost, int frameNumber, boolean linkSurvives) {
        start(1);
        Map<String, Long> connections = new HashMap<>();
        AtomicInteger frames = new AtomicInteger();
        cluster.network.watch((link, _, _, frame) -> {
            connections.putIfAbsent(frame.getHello().hasRenews() ? "new" : "old", link);
            if ((frame.getHello().hasRenews() || frame.getRenewalStepValue() != 0)
                    && frames.incrementAndGet() == frameNumber) {
                cluster.network.breakLink(connections.get(lost));
            }
        });
        b.responseDelayMillis = 8_000;
        OutcomeRecorder pending = a.request("b", read("key"), 0, 60_000);
        cluster.world.runForMillis(10);

        cluster.network.outdateLinks("a");
        cluster.world.runForMillis(10_000);

        assertThat(frames.get()).isGreaterThanOrEqualTo(frameNumber);
        assertThat(pending.outcomes).containsExactly(linkSurvives ? "key" : "LOST");
        assertThat(cluster.network.outdatedLinkEnds()).isZero();
        assertThat(cluster.network.openLinkEnds()).isEqualTo(2);
        assertWorks();
    }

    @Test
    void theOldConnectionStaysInUseWhileDiallingFails() {
        start(1);
        Transport.Acceptor<PeerFrame> acceptor = b.tap.acceptor;
        b.transport.accept(null);
        int dials = a.tap.dialled.size();

        cluster.network.outdateLinks("a");
        cluster.world.runForMillis(9_000);

        assertThat(a.tap.dialled.size() - dials)
                .as("one attempt per two seconds")
                .isEqualTo(5);
        assertWorks();
        b.tap.accept(acceptor);
        awaitRenewed();
    }

    @Test
    void aRestartedPeerRejectsTheRenewal() {
        start(1);
        cluster.network.outdateLinks("a");
        cluster.losePower("b");
        b = cluster.startNode("b", "b", 1);
        cluster.world.runForMillis(10_000);

        assertThat(b.peerNetwork.counters().linksRenewed.sum()).isZero();
        assertWorks();
    }

    @Test
    void aHelloWithoutTheRenewalIsNotAConfirmation() {
        start(1);
        b.tap.editHello = Hello.Builder::clearRenews;
        cluster.network.outdateLinks("a");
        cluster.world.runForMillis(5_000);

        assertThat(a.tap.sent).anyMatch(frame -> frame.getHello().hasRenews());
        assertThat(a.tap.sent).noneMatch(frame -> frame.getRenewalStep() == RenewalStep.LAST_FRAME);
        assertWorks();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRenewalOfAnotherLinkOrAnEarlierAttemptIsRejected(boolean otherLink) {
        start(1);
        cluster.network.outdateLinks("a");
        awaitRenewed();
        a.tap.editHello = hello -> {
            Renewal.Builder renewal = hello.getRenewsBuilder();
            if (otherLink) {
                renewal.setLinkId(renewal.getLinkId() + 1);
            } else {
                renewal.setAttempt(1);
            }
        };
        cluster.network.outdateLinks("a");
        cluster.world.runForMillis(5_000);

        assertThat(b.peerNetwork.counters().linksRenewed.sum()).isOne();
        assertWorks();
    }

    private void awaitRenewed() {
        cluster.world.runUntil("the connection is renewed", 5_000, () -> cluster.network.outdatedLinkEnds() == 0);
        cluster.world.runForMillis(10);
    }

    private void assertWorks() {
        b.responseDelayMillis = 0;
        List<OutcomeRecorder> requests = List.of(a.request("b", "key"), b.request("a", "key"));
        cluster.world.runForMillis(100);
        assertThat(requests).allSatisfy(request -> assertThat(request.outcomes).containsExactly("key"));
    }

    private static List<String> oneWayKeys(Node node) {
        return node.requests.stream()
                .filter(message -> message.getId() == 0)
                .map(message -> message.getReadRequest().getKey().toStringUtf8())
                .toList();
    }

    private OutcomeRecorder bulkRequest(Node from, String to, String key) {
        SimLoop loop = from.coreLoops.getFirst();
        OutcomeRecorder outcome = new OutcomeRecorder(loop);
        loop.post(() -> from.peerNetwork.sendBulkRequest(
                storeIdOf(to), read(key), loop, cluster.world.nanos() + 10_000_000_000L, outcome));
        return outcome;
    }
}
