package io.kvcluster.operator.nodeadmin;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The channels to one pod. They are opened on demand, and replaced when the pod's route changes. Thread-safe. */
final class NodeChannels {
    record Channel(ManagedChannel grpc, Optional<OperatorTls> tls) {}

    private final Supplier<Route> routes;
    private final Function<Optional<OperatorTls>, ManagedChannel> opener;
    private final List<Channel> open = new ArrayList<>();
    private boolean closed;

    /** @param opener opens a plaintext channel if its argument is empty */
    NodeChannels(Supplier<Route> routes, Function<Optional<OperatorTls>, ManagedChannel> opener) {
        this.routes = routes;
        this.opener = opener;
    }

    /** Returns the channel for any call, or empty if the route allows none. */
    synchronized Optional<Channel> forCalls() {
        Route route = routes.get();
        return route.plaintext() == Route.Plaintext.ALWAYS
                ? channel(Optional.empty())
                : route.tls().flatMap(_ -> channel(route.tls()));
    }

    /** Returns a plaintext channel if the route allows one for the status stream only. */
    synchronized Optional<Channel> forPlaintextStatus() {
        return routes.get().plaintext() == Route.Plaintext.STATUS ? channel(Optional.empty()) : Optional.empty();
    }

    /** Returns whether a status report may be used. A node that supports TLS must report over TLS. */
    boolean accepts(SecurityReport report) {
        Route.Plaintext plaintext = routes.get().plaintext();
        return report.overTls()
                || plaintext == Route.Plaintext.ALWAYS
                || (plaintext == Route.Plaintext.STATUS && !report.supportsTls());
    }

    /** Closes the channels that the route no longer allows. Their calls in progress can complete. */
    synchronized void closeObsolete() {
        Route route = routes.get();
        for (Channel channel : List.copyOf(open)) {
            boolean allowed = channel.tls().isEmpty()
                    ? route.plaintext() != Route.Plaintext.NEVER
                    : route.plaintext() != Route.Plaintext.ALWAYS
                            && channel.tls().equals(route.tls());
            if (!allowed) {
                open.remove(channel);
                channel.grpc().shutdown();
            }
        }
    }

    synchronized void close() {
        closed = true;
        open.forEach(channel -> channel.grpc().shutdownNow());
        open.clear();
    }

    private Optional<Channel> channel(Optional<OperatorTls> tls) {
        if (!closed && open.stream().noneMatch(channel -> channel.tls().equals(tls))) {
            open.add(new Channel(opener.apply(tls), tls));
        }
        return open.stream().filter(channel -> channel.tls().equals(tls)).findFirst();
    }
}
