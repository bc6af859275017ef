package io.kvcluster.node.membership;

import io.kvcluster.node.peer.LocalStore;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * What this node tells the other members of itself, when it greets them and with heartbeats. The rooms that know a part publish it here,
 * so that the network is made without them. Any thread.
 */
public final class LocalState implements LocalStore {
    private final String name;
    private final String address;
    private final ClusterIdentity identity;
    private final LongSupplier durableLsn;
    private final BooleanSupplier ready;
    private final BooleanSupplier diskFull;
    private volatile long gaveUpTo;
    private volatile int protocolMin = 1;

    /**
     * @param address the stable host name by which the ring knows this node
     * @param identity of the data directory
     * @param durableLsn of its log
     * @param ready whether clients are served
     */
    public LocalState(
            String name,
            String address,
            ClusterIdentity identity,
            LongSupplier durableLsn,
            BooleanSupplier ready,
            BooleanSupplier diskFull) {
        this.name = name;
        this.address = address;
        this.identity = identity;
        this.durableLsn = durableLsn;
        this.ready = ready;
        this.diskFull = diskFull;
    }

    /**
     * Publishes the newest ring epoch under which this store held nothing of partitions that it had left, or had yet to begin to copy.
     *
     * @param epoch 0 while that is not known
     */
    public void publishGaveUpTo(long epoch) {
        gaveUpTo = epoch;
    }

    /** Peers that speak only an earlier protocol are refused from now on. */
    public void requireProtocol(int least) {
        protocolMin = least;
    }

    @Override
    public int protocolMin() {
        return protocolMin;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String storeId() {
        return identity.storeId();
    }

    @Override
    public int incarnation() {
        return identity.incarnation();
    }

    @Override
    public String clusterId() {
        return identity.clusterId();
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public long durableLsn() {
        return durableLsn.getAsLong();
    }

    @Override
    public boolean ready() {
        return ready.getAsBoolean();
    }

    @Override
    public long gaveUpTo() {
        return gaveUpTo;
    }

    @Override
    public boolean diskFull() {
        return diskFull.getAsBoolean();
    }
}
