package io.kvcluster.e2e.security;

import io.kvcluster.e2e.testbed.PodAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the gRPC clients of this JVM from reaching the pods, even on a machine that has a route to them. gRPC asks the
 * JVM for the proxy of each address, and this one never responds, like a network that drops packets.
 */
final class BlockedPodNetwork extends ProxySelector implements AutoCloseable {
    private final ProxySelector previous = ProxySelector.getDefault();
    private final ServerSocket silent = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    private final Set<String> blocked = ConcurrentHashMap.newKeySet();

    BlockedPodNetwork() throws IOException {
        ProxySelector.setDefault(this);
    }

    /** Returns the hosts that clients have tried to reach. */
    Set<String> blockedHosts() {
        return Set.copyOf(blocked);
    }

    @Override
    public List<Proxy> select(URI uri) {
        if (uri.getPort() != PodAddress.GRPC_PORT) {
            return previous.select(uri);
        }
        blocked.add(uri.getHost());
        return List.of(new Proxy(Proxy.Type.HTTP, silent.getLocalSocketAddress()));
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
        previous.connectFailed(uri, proxy, failure);
    }

    @Override
    public void close() throws IOException {
        ProxySelector.setDefault(previous);
        silent.close();
    }
}
