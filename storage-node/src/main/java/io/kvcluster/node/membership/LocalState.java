package io.kvcluster.node.membership;

import com.google.common.collect.Comparators;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.peer.LocalStoreInfo;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The state that this node reports to other members in Hellos and heartbeats. Other packages publish their values here,
 * so that the peer network can be constructed before them. Thread-safe.
 */
public final class LocalState implements LocalStoreInfo {
    private final String name;
    private final String address;
    private final ClusterIdentity identity;
    private final LongSupplier durableLsn;
    private final Readiness readiness;
    private final BooleanSupplier diskFull;
    private volatile long drainedEpoch;
    private final AtomicReference<DataInUse> dataInUse = new AtomicReference<>(DataInUse.LEADERLESS);

    /**
     * @param address this node's stable host name, as listed in the ring
     * @param identity the identity of the data directory
     * @param durableLsn supplies the durable LSN of the log
     */
    public LocalState(
            String name,
            String address,
            ClusterIdentity identity,
            LongSupplier durableLsn,
            Readiness readiness,
            BooleanSupplier diskFull) {
        this.name = name;
        this.address = address;
        this.identity = identity;
        this.durableLsn = durableLsn;
        this.readiness = readiness;
        this.diskFull = diskFull;
    }

    /**
     * Publishes the newest ring epoch at which this store had no data left to drain.
     *
     * @param epoch 0 if unknown
     */
    public void publishDrainedEpoch(long epoch) {
        drainedEpoch = epoch;
    }

    public void use(DataInUse data) {
        dataInUse.accumulateAndGet(data, Comparators::max);
    }

    @Override
    public DataInUse dataInUse() {
        return Objects.requireNonNull(dataInUse.get());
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
        return readiness.ready();
    }

    @Override
    public boolean warmingUp() {
        return readiness.warmingUp();
    }

    @Override
    public boolean hasData() {
        return readiness.hasData();
    }

    @Override
    public long drainedEpoch() {
        return drainedEpoch;
    }

    @Override
    public boolean diskFull() {
        return diskFull.getAsBoolean();
    }
}
