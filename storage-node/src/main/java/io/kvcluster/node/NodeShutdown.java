package io.kvcluster.node;

import io.kvcluster.node.peer.GrpcTransport;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.rpc.grpc.GrpcRemoteCluster;
import io.kvcluster.node.rpc.http.HttpServer;
import io.kvcluster.node.rpc.resp.RespServer;
import io.kvcluster.proto.admin.NodeStatus.Phase;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node. It keeps serving while it transfers leadership and moves its clients to other nodes. Then it closes the
 * client ports, completes the remaining requests, disconnects peers, and marks the store clean.
 */
record NodeShutdown(
        NodeHealth health,
        HttpServer http,
        GrpcApiServer clients,
        Optional<RespServer> resp,
        NodeCore core,
        GrpcTransport transport,
        GrpcRemoteCluster remoteCluster) {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** The part of the grace period for which the client ports may stay open. */
    private static final double DRAIN_SHARE = 0.6;

    /** Two heartbeats. After them, the peers know that this node is stopping, and forward requests to other replicas. */
    private static final long FORWARDING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int ARCHIVE_FLUSH_SECONDS = 1;
    private static final int STORE_CLOSE_SECONDS = 30;
    private static final int LEADERSHIP_TRANSFER_SECONDS = 3;

    /** Shuts down gracefully: drains clients within the grace period, then closes the store. Blocks. Call once. */
    void run(Duration grace) {
        LOG.info("event=stopping graceMillis={}", grace.toMillis());
        health.enter(Phase.DRAINING, "the node is shutting down");
        clients.healthChanged();
        long deadlineNanos = System.nanoTime() + grace.toNanos();
        drain((long) (DRAIN_SHARE * grace.toNanos()));
        clients.beginStop();
        http.beginStop();
        resp.ifPresent(server -> server.beginStop(until(deadlineNanos)));
        // Only now, so that no watch resumes on this node.
        core.watches().close();
        CountDownLatch archived = new CountDownLatch(1);
        core.backups().archiver().ifPresentOrElse(archiver -> archiver.flush(archived::countDown), archived::countDown);
        try {
            boolean drained = clients.stop(until(deadlineNanos));
            drained &= http.stop(until(deadlineNanos));
            drained &= resp.map(RespServer::finishStop).orElse(true);
            CountDownLatch handedOver = new CountDownLatch(1);
            core.prepareShutdown(handedOver::countDown);
            boolean transferred = handedOver.await(LEADERSHIP_TRANSFER_SECONDS, TimeUnit.SECONDS);
            if (!archived.await(ARCHIVE_FLUSH_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Stopping before the last recovery points were uploaded; the next archiver reads their changes again");
            }
            core.stopServing();
            remoteCluster.close();
            transport.close();
            CountDownLatch closed = new CountDownLatch(1);
            core.close(closed::countDown);
            boolean clean = closed.await(STORE_CLOSE_SECONDS, TimeUnit.SECONDS);
            LOG.info("event=stopped drained={} handedOver={} clean={}", drained, transferred, clean);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Serves all requests until no more are expected. Without another member that serves, clients have nowhere to move. */
    private void drain(long maxNanos) {
        long beganNanos = System.nanoTime();
        ClientConnections connections = http.connections();
        connections.beginDrain();
        clients.beginDrain();
        AtomicBoolean transferring = new AtomicBoolean();
        for (long elapsed = 0; elapsed < maxNanos; elapsed = System.nanoTime() - beganNanos) {
            Ring ring = core.keeper().current();
            if (ring == null || !isAnotherMemberServing(ring)) {
                return;
            }
            // Repeated, because this node can still win an election.
            if (!transferring.getAndSet(true)) {
                core.groups().transferLeadership(() -> transferring.set(false));
            }
            boolean forwardedTo = ring.members().size() > ring.replicas(0).size() && elapsed < FORWARDING_NANOS;
            if (!forwardedTo && !connections.expectsRequests()) {
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private boolean isAnotherMemberServing(Ring ring) {
        String self = core.store().identity().storeIdText();
        return ring.members().stream()
                .map(Member::getStoreId)
                .anyMatch(store -> !store.equals(self) && core.peers().isReady(store));
    }

    private static Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }
}
