package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A transport that injects network partitions and delays between this node and selected peers. As with TCP, an open
 * link loses nothing: blocked frames arrive late if the partition heals before either side closes the link. A
 * connection attempt during a partition hangs until it times out.
 */
final class FaultInjectingTransport<F> implements Transport<F> {
    /** Equal to the connect timeout of the real transport. */
    private static final long CONNECT_TIMEOUT_NANOS = 2_000_000_000L;

    private final Transport<F> delegate;
    private final Supplier<Faults> faults;
    private final Clock clock;
    private final Loop loop;
    private final ToIntFunction<F> size;

    // Owned by the loop.
    private final Set<FaultInjectingLink<F>> links = new LinkedHashSet<>();

    FaultInjectingTransport(
            Transport<F> delegate, Supplier<Faults> faults, Clock clock, Loop loop, ToIntFunction<F> size) {
        this.delegate = delegate;
        this.faults = faults;
        this.clock = clock;
        this.loop = loop;
        this.size = size;
    }

    @Override
    public Link<F> connect(String address, boolean bulk, Listener<F> listener) {
        String host = hostOf(address);
        if (faults.get().blocksEitherDirection(host)) {
            BlackholeLink<F> hanging = new BlackholeLink<>(loop, address, listener);
            loop.post(
                    () -> loop.schedule(CONNECT_TIMEOUT_NANOS, () -> hanging.end(address + ": connection timed out")));
            return hanging;
        }
        FaultInjectingLink<F> link = new FaultInjectingLink<>(this, host);
        link.setListener(listener);
        register(link);
        link.setDelegate(delegate.connect(address, bulk, link));
        return link;
    }

    @Override
    public void accept(Acceptor<F> acceptor) {
        delegate.accept(incoming -> {
            String host = hostOf(incoming.remoteAddress());
            FaultInjectingLink<F> link = new FaultInjectingLink<>(this, host);
            link.setDelegate(incoming);
            register(link);
            if (faults.get().blocksEitherDirection(host)) {
                link.ignore();
            } else {
                link.setListener(acceptor.accepted(link));
            }
            return link;
        });
    }

    /** Thread-safe. */
    void faultsChanged() {
        loop.post(() -> new ArrayList<>(links).forEach(FaultInjectingLink::faultsChanged));
    }

    private void register(FaultInjectingLink<F> link) {
        loop.post(() -> links.add(link));
    }

    void unregister(FaultInjectingLink<F> link) {
        loop.post(() -> links.remove(link));
    }

    Faults faults() {
        return faults.get();
    }

    long nanos() {
        return clock.nanos();
    }

    Loop loop() {
        return loop;
    }

    int sizeOf(F frame) {
        return size.applyAsInt(frame);
    }

    /** Extracts the host from host, host:port or [IPv6]:port. */
    static String hostOf(String address) {
        int colon = address.lastIndexOf(':');
        boolean port = colon > 0 && address.indexOf(':') == colon || address.startsWith("[");
        String host = port && colon > address.lastIndexOf(']') ? address.substring(0, colon) : address;
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
