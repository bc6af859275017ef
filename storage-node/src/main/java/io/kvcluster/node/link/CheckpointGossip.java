package io.kvcluster.node.link;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.proto.link.CheckpointExchange;
import io.kvcluster.proto.link.CheckpointExchangeOrBuilder;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Passes checkpoints to the replicas of their partitions, and tracks which members have ended their writes under a
 * read-only ring. Confined to the link's loop.
 */
final class CheckpointGossip {
    private final LinkServices services;
    private final Checkpoints checkpoints;
    /** By store, including this one: the read-only ring epoch at which it had no write in flight. */
    private final Map<String, Long> quiescedEpochs = new HashMap<>();

    /** The members that have responded since this process started. */
    private final Set<String> responders = new HashSet<>();

    private volatile boolean informed;

    CheckpointGossip(LinkServices services) {
        this.services = services;
        this.checkpoints = services.checkpoints();
    }

    void register(RequestTable table) {
        table.registerNodeService(PeerMessage.BodyCase.CHECKPOINT_REQUEST, request -> {
            if (!services.loop().offer(() -> serve(request))) {
                request.reject(Refusal.OVERLOADED);
            }
        });
    }

    // --- read-only rings

    void onQuiesced(long epoch) {
        quiescedEpochs.put(services.node().storeId(), epoch);
    }

    boolean isQuiesced(Ring ring, String storeId) {
        return quiescedEpochs.getOrDefault(storeId, 0L) == ring.epoch();
    }

    /** Whether no member will acknowledge another write under this ring. */
    boolean allQuiesced(Ring ring) {
        return ring.isReadOnly()
                && ring.members().stream()
                        .filter(member -> !member.getDiskGone())
                        .allMatch(member -> services.isReachable(member) && isQuiesced(ring, member.getStoreId()));
    }

    // --- sending

    /**
     * Sends the outgoing checkpoints of these partitions to their other replicas, which respond with any later ones.
     *
     * @param done runs when all have responded or failed
     */
    void exchange(Ring ring, List<Integer> partitions, Runnable done) {
        quiescedEpochs.keySet().removeIf(storeId -> ring.member(storeId).isEmpty());
        Map<String, CheckpointExchange.Builder> messages = new TreeMap<>();
        for (int partition : partitions) {
            LinkCheckpoint checkpoint = checkpoints.outgoing().get(ring.link().id(), partition);
            ring.holders(partition)
                    .forEach(holder -> messageFor(holder, ring, messages).addSent(checkpoint));
        }
        if (ring.isReadOnly()) {
            ring.members().forEach(member -> messageFor(member, ring, messages));
        }
        send(messages, done);
    }

    /**
     * Exchanges the ledger with all members.
     *
     * @param overdue the node has waited long enough for a majority
     */
    void shareLedger(Ring ring, boolean overdue) {
        Map<String, CheckpointExchange.Builder> messages = new TreeMap<>();
        CheckpointExchange.Builder message = newMessage(ring.link().id());
        services.ledger().addTo(message, ring);
        ring.members().forEach(member -> messages.put(member.getStoreId(), message));
        send(messages, () -> {
            if (overdue || responders.size() >= ring.members().size() / 2) {
                informed = true;
            }
        });
    }

    /** Whether the ledger has what the other members learned while this node was down. Thread-safe. */
    boolean isInformed() {
        return informed;
    }

    /** Passes checkpoints from the other cluster to the replicas. */
    void distribute(Ring ring, List<LinkCheckpoint> received) {
        Map<String, CheckpointExchange.Builder> messages = new TreeMap<>();
        for (LinkCheckpoint checkpoint : received) {
            checkpoints.incoming().merge(ring.link().id(), checkpoint);
            ring.holders(checkpoint.getPartition())
                    .forEach(holder -> messageFor(holder, ring, messages).addReceived(checkpoint));
        }
        send(messages, () -> {});
    }

    private CheckpointExchange.Builder messageFor(
            Member member, Ring ring, Map<String, CheckpointExchange.Builder> messages) {
        return messages.computeIfAbsent(
                member.getStoreId(), _ -> newMessage(ring.link().id()));
    }

    private CheckpointExchange.Builder newMessage(String linkId) {
        return CheckpointExchange.newBuilder()
                .setLinkId(linkId)
                .setQuiescedEpoch(quiescedEpochs.getOrDefault(services.node().storeId(), 0L));
    }

    private void send(Map<String, CheckpointExchange.Builder> messages, Runnable done) {
        Peers peers = services.node().peers();
        messages.keySet().removeIf(storeId -> storeId.equals(services.node().storeId()) || !peers.isUp(storeId));
        int[] pending = {messages.size() + 1};
        Runnable ended = () -> {
            if (--pending[0] == 0) {
                done.run();
            }
        };
        long deadline = services.nanos() + services.settings().requestTimeout().toNanos();
        messages.forEach((storeId, message) -> peers.sendRequest(
                storeId,
                PeerMessageBuilders.next().setCheckpointRequest(message),
                services.loop(),
                deadline,
                new PeerResponseListener() {
                    @Override
                    public void onResponse(PeerMessage response) {
                        merge(storeId, response.getCheckpointResponse());
                        if (!informed && isAboutLedger(message)) {
                            responders.add(storeId);
                        }
                        ended.run();
                    }

                    @Override
                    public void onFailure(PeerFailure why) {
                        ended.run();
                    }
                }));
        ended.run();
    }

    // --- receiving

    private void serve(PeerRequest request) {
        CheckpointExchange message = request.message().getCheckpointRequest();
        merge(request.storeId(), message);
        CheckpointExchange.Builder response = newMessage(message.getLinkId());
        Ring ring = services.ring();
        if (ring != null && ring.link().id().equals(message.getLinkId()) && isAboutLedger(message)) {
            services.ledger().addTo(response, ring);
        }
        for (LinkCheckpoint theirs : message.getSentList()) {
            if (checkpoints.outgoing().isValid(theirs)) {
                LinkCheckpoint mine = checkpoints.outgoing().get(message.getLinkId(), theirs.getPartition());
                if (mine.getRoundMillis() > theirs.getRoundMillis()) {
                    response.addSent(mine);
                }
            }
        }
        request.respond(PeerMessageBuilders.next().setCheckpointResponse(response));
    }

    private static boolean isAboutLedger(CheckpointExchangeOrBuilder message) {
        return message.getSentCount() + message.getReceivedCount() == 0;
    }

    private void merge(String storeId, CheckpointExchange message) {
        Optional.ofNullable(services.ring()).ifPresent(ring -> services.ledger().mergeFromPeer(message, ring));
        message.getSentList().forEach(checkpoint -> checkpoints.outgoing().merge(message.getLinkId(), checkpoint));
        message.getReceivedList().forEach(checkpoint -> checkpoints.incoming().merge(message.getLinkId(), checkpoint));
        quiescedEpochs.merge(storeId, message.getQuiescedEpoch(), Math::max);
    }
}
