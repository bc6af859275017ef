package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryUse;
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
final class FrameDispatcher {
    private final HlcObserver hlc;
    private final Clock clock;
    private final RingSource rings;
    private final PendingRequests[] pendingByLoop;
    private final PeerCounters counters;
    private final PeerLinks links;
    private final MemoryAccount memory;
    private volatile @Nullable PeerRequestHandler handler;

    FrameDispatcher(PeerContext wiring, PendingRequests[] pendingByLoop, PeerCounters counters, PeerLinks links) {
        this.hlc = wiring.hlc();
        this.clock = wiring.clock();
        this.rings = wiring.rings();
        this.pendingByLoop = pendingByLoop;
        this.counters = counters;
        this.links = links;
        this.memory = wiring.memory().account(MemoryUse.PEER_INPUT);
    }

    void setHandler(PeerRequestHandler requests) {
        handler = requests;
    }

    PeerFrame.Builder newFrame() {
        return finishFrame(PeerFrame.newBuilder());
    }

    PeerFrame.Builder finishFrame(PeerFrame.Builder frame) {
        counters.framesSent.increment();
        counters.messagesSent.add(frame.getMessagesCount());
        return frame.setHlc(hlc.current());
    }

    /**
     * Advances the HLC to the frame's timestamp. Returns false if the timestamp is too far ahead; the whole frame must
     * then be rejected.
     */
    boolean observeHlc(PeerFrame frame) {
        counters.framesReceived.increment();
        if (hlc.tryObserve(frame.getHlc())) {
            return true;
        }
        counters.framesSkewed.increment();
        return false;
    }

    static String clockSkewReason(Hello hello) {
        return "CLOCK_SKEW: the clock of " + hello.getName() + " is too far ahead";
    }

    void onFrame(Peer from, LinkSession session, PeerFrame frame) {
        if (!observeHlc(frame)) {
            links.runOnPeerLoop(() -> links.recordPeerHlc(from.storeId, frame.getHlc()));
            rejectRequests(session, frame);
            return;
        }
        counters.messagesReceived.add(frame.getMessagesCount());
        from.recordReceived(clock.nanos());
        if (frame.hasHello()) {
            links.runOnPeerLoop(() -> links.onRepeatedHello(session, from, frame.getHello()));
        }
        dispatch(from, session, frame.getMessagesList(), frame.getHlc());
    }

    private void dispatch(Peer from, LinkSession session, List<PeerMessage> messages, long hlc) {
        @Nullable List<PeerMessage>[] responses = newLists(pendingByLoop.length);
        List<PeerMessage> requests = List.of();
        boolean separated = rings.isSeparatedFrom(from.storeId);
        for (PeerMessage message : messages) {
            if ((separated && !isGossip(message)) || isRelayedFromSeparated(message)) {
                if (isRequest(message)) {
                    session.respond(PeerRejections.excluded(message, rings.table()));
                }
                continue;
            }
            if (isResponse(message)) {
                addResponse(responses, message);
                continue;
            }
            switch (message.getBodyCase()) {
                case HEARTBEAT -> {
                    links.runOnPeerLoop(() -> links.onHeartbeat(session, from, message.getHeartbeat()));
                    links.runOnPeerLoop(() -> links.recordPeerHlc(from.storeId, hlc));
                }
                case RING_UPDATE ->
                    links.runOnPeerLoop(() -> links.ringGossip().onRingUpdate(from, message.getRingUpdate()));
                // A message type of a newer protocol. Our Hello has informed the sender that we do not support it.
                case BODY_NOT_SET -> counters.messagesUnknown.increment();
                default -> {
                    requests = requests.isEmpty() ? new ArrayList<>(messages.size()) : requests;
                    requests.add(message);
                }
            }
        }
        for (int i = 0; i < responses.length; i++) {
            List<PeerMessage> batch = responses[i];
            if (batch != null) {
                PendingRequests table = pendingByLoop[i];
                Loop loop = table.loop();
                long bytes = reserve(batch);
                loop.post(() -> {
                    table.onResponses(batch);
                    memory.release(bytes);
                });
            }
        }
        PeerRequestHandler handle = handler;
        if (!requests.isEmpty() && handle != null) {
            handle.handle(from.storeId, requests, session);
        }
    }

    /** Charges the values that wait for their loop, and replaces those that do not fit. Their size was unknown when they were requested. */
    private long reserve(List<PeerMessage> responses) {
        long bytes = 0;
        for (int i = 0; i < responses.size(); i++) {
            PeerMessage response = responses.get(i);
            if (PeerRejections.isRefusable(response)) {
                long responseBytes = PeerRejections.memoryBytes(response);
                if (memory.tryReserve(responseBytes)) {
                    bytes += responseBytes;
                } else {
                    responses.set(i, PeerRejections.overloaded(response));
                }
            }
        }
        return bytes;
    }

    /** <b>Must</b>: the relay may not know of the forced recovery yet. */
    private boolean isRelayedFromSeparated(PeerMessage message) {
        return !message.getRelayedFrom().isEmpty() && rings.isSeparatedFrom(message.getRelayedFrom());
    }

    private static boolean isGossip(PeerMessage message) {
        return !isResponse(message) && (message.hasHeartbeat() || message.hasRingUpdate());
    }

    /** Returns true if the sender waits for a response. */
    private static boolean isRequest(PeerMessage message) {
        return message.getId() != 0 && message.getBodyCase() != BodyCase.BODY_NOT_SET && !isResponse(message);
    }

    /**
     * Requests have odd field numbers and responses even ones. The exception is an unsolicited ring update, which has
     * no ID.
     */
    private static boolean isResponse(PeerMessage message) {
        return message.getRefusalValue() != 0
                || (message.getBodyCase().getNumber() % 2 == 0
                        && message.getBodyCase() != BodyCase.RING_UPDATE
                        && message.getBodyCase() != BodyCase.BODY_NOT_SET);
    }

    private void addResponse(@Nullable List<PeerMessage>[] responses, PeerMessage response) {
        int loop = PendingRequests.loopNumberOf(response.getId());
        if (loop >= pendingByLoop.length) {
            counters.messagesUnknown.increment();
            return;
        }
        List<PeerMessage> batch = responses[loop];
        if (batch == null) {
            batch = new ArrayList<>();
            responses[loop] = batch;
        }
        batch.add(response);
    }

    private static void rejectRequests(LinkSession session, PeerFrame frame) {
        for (PeerMessage message : frame.getMessagesList()) {
            if (isRequest(message)) {
                session.respond(PeerRejections.of(message, PeerStatus.PEER_CLOCK_SKEW, null));
            }
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static @Nullable List<PeerMessage>[] newLists(int length) {
        return new List[length];
    }
}
