package io.kvcluster.node.peer;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.ring.Ring;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request from another store. Respond to it or reject it exactly once, from any thread and at any later time. */
public final class PeerRequest {
    private final String storeId;
    private final PeerMessage message;
    private final PeerRequestHandler.Responder responder;
    private final Supplier<@Nullable Ring> rings;
    private @Nullable MemoryLease memory;

    PeerRequest(
            String storeId,
            PeerMessage message,
            PeerRequestHandler.Responder responder,
            Supplier<@Nullable Ring> rings) {
        this.storeId = storeId;
        this.message = message;
        this.responder = responder;
        this.rings = rings;
    }

    /** Keeps the memory until the request has its response or rejection. */
    void hold(MemoryLease lease) {
        memory = lease;
    }

    void releaseMemory() {
        if (memory != null) {
            memory.close();
        }
    }

    /** Returns the sender's store ID. */
    public String storeId() {
        return storeId;
    }

    public PeerMessage message() {
        return message;
    }

    /** Returns the sender's ring epoch. */
    public long epoch() {
        return message.getEpoch();
    }

    public int partition() {
        return message.getPartition();
    }

    /** Returns how long the sender waits for a response, measured from the arrival of the request. */
    public long timeoutNanos() {
        return Integer.toUnsignedLong(message.getDeadlineMillis()) * 1_000_000;
    }

    /** Sends the response. The caller sets only its body. */
    public void respond(PeerMessage.Builder response) {
        releaseMemory();
        if (message.getId() == 0) {
            return; // One-way message.
        }
        responder.respond(response.setId(message.getId()));
    }

    /** Rejects the request. A {@code PEER_WRONG_EPOCH} rejection includes the current ring. */
    public void reject(PeerStatus reason) {
        releaseMemory();
        if (message.getId() == 0) {
            return;
        }
        Ring newer = reason == PeerStatus.PEER_WRONG_EPOCH ? rings.get() : null;
        responder.respond(PeerRejections.of(message, reason, newer == null ? null : newer.table()));
    }

    /** Rejects the request with the status that corresponds to a local refusal. */
    public void reject(Refusal reason) {
        reject(
                switch (reason) {
                    case CANNOT_SAY, RECOVERING -> PeerStatus.PEER_CANNOT_SAY;
                    case WRONG_EPOCH -> PeerStatus.PEER_WRONG_EPOCH;
                    case NOT_A_REPLICA -> PeerStatus.PEER_NOT_A_REPLICA;
                    case BELOW_WATERMARK -> PeerStatus.PEER_BELOW_WATERMARK;
                    case OWNED -> PeerStatus.PEER_WRONG_MODE;
                    case OVERLOADED -> PeerStatus.PEER_OVERLOADED;
                    case DISK_FULL -> PeerStatus.PEER_DISK_FULL;
                    case TOO_LARGE, TOO_MANY_SIBLINGS, BAD_CONTEXT, FAILED -> PeerStatus.PEER_FAILED;
                });
    }

    /** Returns a view of this request that runs a task before it sends the response or rejection. */
    public PeerRequest beforeResponding(Runnable task) {
        return new PeerRequest(
                storeId,
                message,
                response -> {
                    task.run();
                    releaseMemory();
                    responder.respond(response);
                },
                rings);
    }
}
