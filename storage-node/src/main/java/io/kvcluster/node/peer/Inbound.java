package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the messages of a received frame: responses to the requesting loops (one task per loop and frame),
 * requests to the handler, and heartbeats and rings to the peer loop. Also observes the HLC of incoming frames and sets
 * it on outgoing frames. Runs on transport threads.
 */
final class Inbound {
    private final HlcObserver hlc;
    private final Clock clock;
    private final RingExchange rings;
    private final PendingRequests[] tables;
    private final PeerCounters counters;
    private final Links links;
    private volatile @Nullable PeerRequestHandler handler;

    Inbound(PeerWiring wiring, PendingRequests[] tables, PeerCounters counters, Links links) {
        this.hlc = wiring.hlc();
        this.clock = wiring.clock();
        this.rings = wiring.rings();
        this.tables = tables;
        this.counters = counters;
        this.links = links;
    }

    void handler(PeerRequestHandler requests) {
        handler = requests;
    }

    PeerFrame.Builder stamped() {
        return stamp(PeerFrame.newBuilder());
    }

    PeerFrame.Builder stamp(PeerFrame.Builder frame) {
        counters.framesSent.increment();
        counters.messagesSent.add(frame.getMessagesCount());
        return frame.setHlc(hlc.current());
    }

    /**
     * Advances the HLC to the frame's timestamp. Returns false if the timestamp is too far ahead; the whole frame must
     * then be rejected.
     */
    boolean observe(PeerFrame frame) {
        counters.framesReceived.increment();
        if (hlc.tryObserve(frame.getHlc())) {
            return true;
        }
        counters.framesSkewed.increment();
        return false;
    }

    static String skewed(Hello hello) {
        return "CLOCK_SKEW: the clock of " + hello.getName() + " is too far ahead";
    }

    void frame(Peer from, Session session, PeerFrame frame) {
        if (!observe(frame)) {
            links.onLoop(() -> links.showed(from.storeId, frame.getHlc()));
            refuse(session, frame);
            return;
        }
        counters.messagesReceived.add(frame.getMessagesCount());
        from.heard(clock.nanos());
        if (frame.hasHello()) {
            links.onLoop(() -> links.judgeAgain(session, from, frame.getHello()));
        }
        sort(from, session, frame.getMessagesList(), frame.getHlc());
    }

    private void sort(Peer from, Session session, List<PeerMessage> messages, long hlc) {
        @Nullable List<PeerMessage>[] answers = newLists(tables.length);
        List<PeerMessage> requests = List.of();
        boolean separated = rings.isSeparatedFrom(from.storeId);
        for (PeerMessage message : messages) {
            if (separated && !isGossip(message)) {
                if (isRequest(message)) {
                    session.answer(Refusals.excluded(message, rings.table()));
                }
                continue;
            }
            if (isAnswer(message)) {
                addAnswer(answers, message);
                continue;
            }
            switch (message.getBodyCase()) {
                case HEARTBEAT -> {
                    links.onLoop(() -> links.heartbeat(session, from, message.getHeartbeat()));
                    links.onLoop(() -> links.showed(from.storeId, hlc));
                }
                case RING_UPDATE -> links.onLoop(() -> links.rings().received(from, message.getRingUpdate()));
                // A message type of a newer protocol. Our Hello has informed the sender that we do not support it.
                case BODY_NOT_SET -> counters.messagesUnknown.increment();
                default -> {
                    requests = requests.isEmpty() ? new ArrayList<>(messages.size()) : requests;
                    requests.add(message);
                }
            }
        }
        for (int i = 0; i < answers.length; i++) {
            List<PeerMessage> ofLoop = answers[i];
            if (ofLoop != null) {
                PendingRequests table = tables[i];
                Loop loop = table.loop();
                loop.post(() -> table.answered(ofLoop));
            }
        }
        PeerRequestHandler handle = handler;
        if (!requests.isEmpty() && handle != null) {
            handle.handle(from.storeId, requests, session);
        }
    }

    private static boolean isGossip(PeerMessage message) {
        return !isAnswer(message) && (message.hasHeartbeat() || message.hasRingUpdate());
    }

    /** Returns true if the sender waits for a response. */
    private static boolean isRequest(PeerMessage message) {
        return message.getId() != 0 && message.getBodyCase() != BodyCase.BODY_NOT_SET && !isAnswer(message);
    }

    /**
     * Requests have odd field numbers and responses even ones. The exception is an unsolicited ring update, which has
     * no ID.
     */
    private static boolean isAnswer(PeerMessage message) {
        return message.getRefusalValue() != 0
                || (message.getBodyCase().getNumber() % 2 == 0
                        && message.getBodyCase() != BodyCase.RING_UPDATE
                        && message.getBodyCase() != BodyCase.BODY_NOT_SET);
    }

    private void addAnswer(@Nullable List<PeerMessage>[] answers, PeerMessage answer) {
        int loop = PendingRequests.loopNumberOf(answer.getId());
        if (loop >= tables.length) {
            counters.messagesUnknown.increment();
            return;
        }
        List<PeerMessage> ofLoop = answers[loop];
        if (ofLoop == null) {
            ofLoop = new ArrayList<>();
            answers[loop] = ofLoop;
        }
        ofLoop.add(answer);
    }

    private static void refuse(Session session, PeerFrame frame) {
        for (PeerMessage message : frame.getMessagesList()) {
            if (isRequest(message)) {
                session.answer(Refusals.of(message, PeerStatus.PEER_CLOCK_SKEW, null));
            }
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static @Nullable List<PeerMessage>[] newLists(int length) {
        return new List[length];
    }
}
