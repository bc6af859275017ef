package io.kvcluster.comparison.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.comparison.ClusterAccess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A kvcluster of three nodes, written at level quorum. */
final class Cluster implements Store {
    private static final RequestOptions OPTIONS =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(30));
    private static final ByteString VALUE = UnsafeByteOperations.unsafeWrap(Keys.VALUE);

    private final List<String> hosts;
    private final List<Server> nodes;
    private final KvClient client;

    /** @param nodes the processes, in the order of {@code hosts} */
    Cluster(List<String> hosts, List<Server> nodes) {
        this.hosts = hosts;
        this.nodes = nodes;
        client = KvClient.connect(ClusterAccess.config(hosts));
        if (!client.awaitConnected(Duration.ofSeconds(60))) {
            throw new IllegalStateException("failed to connect to " + hosts);
        }
    }

    List<Server> nodes() {
        return nodes;
    }

    double cpuSeconds() {
        return nodes.stream().mapToDouble(Server::cpuSeconds).sum();
    }

    @Override
    public CompletableFuture<Long> put(String key) {
        return client.putAsync(ByteString.copyFromUtf8(key), VALUE, OPTIONS).thenApply(outcome -> {
            if (outcome instanceof WriteOutcome.Applied applied) {
                return applied.version();
            }
            throw new IllegalStateException("the write of " + key + " to " + hosts + " failed: " + outcome);
        });
    }

    @Override
    public Watch watch(String prefix, Listener listener) throws Exception {
        ManagedChannel channel = connect();
        WatchStream stream = WatchStream.open(channel, prefix, listener);
        stream.awaitSynced();
        return () -> {
            stream.close();
            channel.shutdownNow();
        };
    }

    /** Opens a new connection to the first node, which serves all watches. */
    ManagedChannel connect() {
        return ClusterAccess.channel(hosts.getFirst())
                .directExecutor()
                .build();
    }
}
