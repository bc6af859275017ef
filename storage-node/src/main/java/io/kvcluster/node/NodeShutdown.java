package io.kvcluster.node;

import io.kvcluster.node.peer.GrpcTransport;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.rpc.grpc.GrpcRemoteCluster;
import io.kvcluster.node.rpc.http.HttpServer;
import io.kvcluster.node.rpc.resp.RespServer;
import io.kvcluster.proto.admin.NodeStatus.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a node: ends watches, drains clients, transfers leadership, disconnects peers, and marks the store clean. */
record NodeShutdown(
        NodeHealth health,
        HttpServer http,
        GrpcApiServer clients,
        Optional<RespServer> resp,
        NodeCore core,
        GrpcTransport transport,
        GrpcRemoteCluster remoteCluster) {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final int ARCHIVE_FLUSH_SECONDS = 1;
    private static final int STORE_CLOSE_SECONDS = 30;
    private static final int LEADERSHIP_TRANSFER_SECONDS = 3;

    /** Shuts down gracefully: drains clients within the grace period, then closes the store. Blocks. Call once. */
    void run(Duration grace) {
        LOG.info("event=stopping graceMillis={}", grace.toMillis());
        health.enter(Phase.DRAINING, "the node is shutting down");
        clients.healthChanged();
        core.watches().close();
        CountDownLatch archived = new CountDownLatch(1);
        core.backups().archiver().ifPresentOrElse(archiver -> archiver.flush(archived::countDown), archived::countDown);
        try {
            resp.ifPresent(server -> server.beginStop(grace));
            boolean drained = clients.stop(grace);
            drained &= http.stop(grace);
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
}
