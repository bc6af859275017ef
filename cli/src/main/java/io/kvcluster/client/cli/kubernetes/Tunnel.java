package io.kvcluster.client.cli.kubernetes;

import io.kvcluster.client.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A loopback port that behaves like a Service. Each connection gets its own port forward, to the pod that was tried least
 * recently, so a client that reconnects leaves a lost pod behind. Thread-safe.
 */
final class Tunnel implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int MAX_PODS_TRIED = 3;

    /** Names the pods that a connection may reach now. */
    interface Pods {
        List<String> list() throws IOException, InterruptedException;
    }

    private final Kubectl kubectl;
    private final Pods pods;
    private final ServerSocket listener = new ServerSocket();
    /** Started in advance, so that its delay does not count against the timeout of the first operation. */
    private final AtomicReference<@Nullable PortForward> prepared = new AtomicReference<>();

    private final Set<PortForward> running = new HashSet<>();
    private final Map<String, Long> lastAttempt = new HashMap<>();
    private long attempts;

    Tunnel(Kubectl kubectl, Pods pods) throws IOException {
        this.kubectl = kubectl;
        this.pods = pods;
    }

    /**
     * Returns the address once a pod can be reached.
     *
     * @param candidates the current result of {@link Pods#list}; not empty
     */
    Address open(List<String> candidates) throws IOException, InterruptedException {
        prepared.set(forward(candidates));
        listener.bind(new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), 0));
        Thread.startVirtualThread(this::accept);
        return new Address(LOOPBACK, listener.getLocalPort());
    }

    private PortForward forward(List<String> candidates) throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        while (problems.size() < Math.min(MAX_PODS_TRIED, candidates.size())) {
            PortForward forward = start(candidates);
            try {
                var _ = forward.port();
                return forward;
            } catch (IOException e) {
                problems.add(String.valueOf(e.getMessage()));
                stop(forward);
            }
        }
        throw new IOException(String.join("\n", problems));
    }

    private synchronized PortForward start(List<String> candidates) throws IOException {
        if (listener.isClosed()) {
            throw new IOException("the command is exiting");
        }
        String pod = candidates.stream()
                .min(Comparator.comparing(each -> lastAttempt.getOrDefault(each, 0L)))
                .orElseThrow();
        lastAttempt.put(pod, ++attempts);
        PortForward forward = new PortForward(kubectl, pod);
        running.add(forward);
        return forward;
    }

    private void stop(PortForward forward) {
        forward.close();
        synchronized (this) {
            running.remove(forward);
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException _) {
            // The tunnel was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            PortForward first = prepared.getAndSet(null);
            PortForward forward = first != null ? first : forward(pods.list());
            try (Socket pod = new Socket(InetAddress.ofLiteral(LOOPBACK), forward.port())) {
                Thread.startVirtualThread(() -> copy(pod, client));
                copy(client, pod);
            } finally {
                stop(forward);
            }
        } catch (IOException | InterruptedException _) {
            // The client sees a closed connection, and opens another one.
        }
    }

    /** Closes both sockets when either ends. */
    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // The other direction has ended.
        }
    }

    @Override
    public synchronized void close() {
        try {
            listener.close();
        } catch (IOException _) {
            // The port is released when the process exits.
        }
        running.forEach(PortForward::close);
    }
}
