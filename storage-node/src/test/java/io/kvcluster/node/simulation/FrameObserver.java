package io.kvcluster.node.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.NodeCore;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.ring.Ring;
import java.util.HashSet;
import java.util.Set;

/**
 * Observes every frame that reaches a machine. It writes trace lines, records marks and checks that replicas refuse
 * stale epochs.
 */
final class FrameObserver {
    private final SimCluster cluster;

    /** Requests whose epoch the receiving replica already knew to be stale. None of them may succeed. */
    private final Set<Stale> stale = new HashSet<>();

    private record Stale(long link, String asker, long id) {}

    FrameObserver(SimCluster cluster) {
        this.cluster = cluster;
    }

    void onFrame(long link, String from, String to, PeerFrame frame) {
        for (PeerMessage message : frame.getMessagesList()) {
            if (message.getRefusalValue() != 0) {
                response(link, from, to, message, message.getRefusal());
                continue;
            }
            switch (message.getBodyCase()) {
                case VERSION_QUESTION, READ_REQUEST, WRITE_REQUEST -> request(link, from, to, message);
                case VERSION_ANSWER ->
                    response(link, from, to, message, message.getVersionAnswer().getStatus());
                case WRITE_ANSWER ->
                    response(link, from, to, message, message.getWriteAnswer().getStatus());
                case READ_ANSWER -> {
                    response(link, from, to, message, message.getReadAnswer().getStatus());
                    cluster.reachedIf(
                            message.getReadAnswer().getExists()
                                    && message.getReadAnswer().getRecord().isEmpty(),
                            Mark.READ_WITH_DIGEST_FETCHED_VALUES);
                }
                case FORWARD_REQUEST ->
                    cluster.reachedIf(!message.getForwardRequest().hasGet(), Mark.WRITE_FORWARDED);
                case GROUP_MESSAGE -> groupMessage(from, message);
                case GROUP_HEARTBEATS ->
                    cluster.reachedIf(message.getGroupHeartbeats().getMessagesCount() > 1, Mark.HEARTBEATS_BATCHED);
                case RING_UPDATE ->
                    ring(from, to, message.getRingUpdate().getRing().getEpoch());
                default -> {}
            }
        }
    }

    private void groupMessage(String from, PeerMessage message) {
        if (cluster.plan.policy() != Policy.RECOVERY) {
            return;
        }
        try {
            if (GroupMessage.parseFrom(message.getGroupMessage()).hasVote()) {
                cluster.possibleLeaders.askedForVotes(from, message.getPartition());
            }
        } catch (InvalidProtocolBufferException bad) {
            cluster.reportViolation(from + " sent an unreadable Raft message:", bad);
        }
    }

    private void ring(String from, String to, long epoch) {
        cluster.trace.log(to, () -> "is shown the ring of epoch " + epoch + " by " + from);
        NodeCore core = cluster.machine(to).core();
        Ring ring = core == null ? null : core.keeper().current();
        cluster.reachedIf(core != null && (ring == null || ring.epoch() < epoch), Mark.RING_FROM_PEER);
    }

    private void request(long link, String from, String to, PeerMessage message) {
        int partition = message.getPartition();
        cluster.trace.log(
                to,
                () -> "hears " + verb(message) + " #" + message.getId() + " of partition " + partition + " epoch "
                        + message.getEpoch() + " from " + from);
        NodeCore core = cluster.machine(to).core();
        Ring ring = core == null ? null : core.keeper().current();
        if (ring == null || partition >= ring.partitions()) {
            return;
        }
        cluster.reachedIf(message.getEpoch() > ring.epoch(), Mark.REQUEST_WAITED_FOR_RING);
        if (message.getEpoch() < ring.changedEpoch(partition)) {
            stale.add(new Stale(link, from, message.getId()));
        }
    }

    private void response(long link, String from, String to, PeerMessage message, PeerStatus status) {
        cluster.trace.log(to, () -> "hears " + verb(message) + " #" + message.getId() + " " + status + " from " + from);
        cluster.reachedIf(status == PeerStatus.PEER_WRONG_EPOCH, Mark.STALE_EPOCH_REFUSED);
        cluster.reachedIf(status == PeerStatus.PEER_BELOW_WATERMARK, Mark.WRITE_BELOW_PROMISE);
        cluster.reachedIf(status == PeerStatus.PEER_CANNOT_SAY, Mark.REPLICA_CANNOT_SAY);
        if (stale.remove(new Stale(link, to, message.getId())) && status == PeerStatus.OK) {
            cluster.reportViolation(from + " answered request " + message.getId() + " of " + to
                    + " with OK although it knew that the request's epoch was too old for the partition");
        }
    }

    private static String verb(PeerMessage message) {
        return message.getBodyCase().name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }
}
