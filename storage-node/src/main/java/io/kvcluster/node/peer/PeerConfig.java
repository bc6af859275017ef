package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import java.time.Duration;

/**
 * Timeouts and limits of peer links.
 *
 * @param heartbeat interval between heartbeats on the foreground lane
 * @param suspectAfter time without a frame after which a peer is marked DOWN
 * @param silentAfter time without a frame after which a link is considered half-open and is closed
 * @param helloTimeout time limit from opening a link to completing the handshake
 * @param backoffMin initial redial delay; doubles up to {@code backoffMax}, with 50% jitter
 * @param frameBytes target size of a foreground frame; a larger message gets its own frame, up to {@link
 *     Limits#PEER_MESSAGE_BYTES}
 * @param bulkFrameBytes maximum size of a bulk frame and of each message in it
 * @param queueMessages maximum number of requests queued for one link; responses may use three times as many
 * @param queueBytes the same limit in bytes
 * @param maxPendingRequestsPerLoop maximum number of pending requests per loop
 */
public record PeerConfig(
        Duration heartbeat,
        Duration suspectAfter,
        Duration silentAfter,
        Duration helloTimeout,
        Duration backoffMin,
        Duration backoffMax,
        int frameBytes,
        int bulkFrameBytes,
        int queueMessages,
        int queueBytes,
        int maxPendingRequestsPerLoop) {
    public PeerConfig {
        require(heartbeat.compareTo(Duration.ZERO) > 0, "heartbeat must be positive: " + heartbeat);
        require(suspectAfter.compareTo(heartbeat) > 0, "suspectAfter must be longer than heartbeat: " + suspectAfter);
        require(silentAfter.compareTo(heartbeat) > 0, "silentAfter must be longer than heartbeat: " + silentAfter);
        require(helloTimeout.compareTo(Duration.ZERO) > 0, "helloTimeout must be positive: " + helloTimeout);
        require(backoffMin.compareTo(Duration.ZERO) > 0, "backoffMin must be positive: " + backoffMin);
        require(backoffMax.compareTo(backoffMin) >= 0, "backoffMax must not be below backoffMin: " + backoffMax);
        require(
                frameBytes > 0 && frameBytes <= Limits.PEER_FRAME_BYTES,
                "frameBytes must be 1.." + Limits.PEER_FRAME_BYTES + ": " + frameBytes);
        require(
                bulkFrameBytes > 0 && bulkFrameBytes <= frameBytes,
                "bulkFrameBytes must be 1.." + frameBytes + ": " + bulkFrameBytes);
        require(queueMessages > 0, "queueMessages must be positive: " + queueMessages);
        require(queueBytes > 0, "queueBytes must be positive: " + queueBytes);
        require(
                maxPendingRequestsPerLoop > 0 && maxPendingRequestsPerLoop <= 1 << 20,
                "maxPendingRequestsPerLoop must be 1..1048576: " + maxPendingRequestsPerLoop);
    }

    public static PeerConfig defaults() {
        return withSuspectAfter(Duration.ofSeconds(2));
    }

    /**
     * Returns the defaults with the given failure-detection timeout, from which the heartbeat interval and the
     * half-open timeout are derived. All nodes must use the same value, because each node chooses its own heartbeat
     * interval.
     */
    public static PeerConfig withSuspectAfter(Duration suspectAfter) {
        Duration quarter = suspectAfter.dividedBy(4);
        Duration defaultHeartbeat = Duration.ofMillis(500);
        return new PeerConfig(
                quarter.compareTo(defaultHeartbeat) < 0 ? quarter : defaultHeartbeat,
                suspectAfter,
                suspectAfter.multipliedBy(2),
                Duration.ofSeconds(3),
                Duration.ofMillis(50),
                Duration.ofSeconds(2),
                1024 * 1024,
                64 * 1024,
                Limits.PEER_QUEUE_MESSAGES,
                Limits.PEER_QUEUE_BYTES,
                65_536);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
