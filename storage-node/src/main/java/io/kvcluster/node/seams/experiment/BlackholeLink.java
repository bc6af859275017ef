package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;

/** A link dialled during a network partition. It is neither accepted nor rejected, and eventually times out. */
final class BlackholeLink<F> implements Transport.Link<F> {
    private final Loop loop;
    private final String address;
    private final Transport.Listener<F> owner;
    private boolean ended;

    BlackholeLink(Loop loop, String address, Transport.Listener<F> owner) {
        this.loop = loop;
        this.address = address;
        this.owner = owner;
    }

    /** Call on the loop. */
    void end(String reason) {
        if (!ended) {
            ended = true;
            owner.closed(reason);
        }
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public void send(F frame) {}

    @Override
    public void wake() {}

    @Override
    public void close(String reason) {
        loop.post(() -> end(reason));
    }

    @Override
    public String remoteAddress() {
        return address;
    }
}
