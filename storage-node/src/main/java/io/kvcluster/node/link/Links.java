package io.kvcluster.node.link;

import io.kvcluster.node.coordinator.HlcAges;
import io.kvcluster.node.coordinator.SynchronousLink;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.LinkHistory;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.ring.Ring;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: follows the ring's link, and reports its state. Thread-safe. */
public final class Links implements ReplicationEndpoint {
    /** Counts the client writes that this node has admitted and not completed. */
    public interface Writes {
        /** @param done runs on any thread */
        void count(IntConsumer done);
    }

    private final LinkServices services;
    private final LinkConnection connection;
    private final LinkCalls calls;
    private final CheckpointGossip gossip;
    private final SynchronousWrites synchronous;
    private final Receiver receiver;
    private volatile @Nullable Driver driver;
    private volatile Optional<LinkStatus> status = Optional.empty();
    private volatile long queuedBytes;

    public Links(LinkServices services) {
        this.services = services;
        this.gossip = new CheckpointGossip(services);
        this.connection = new LinkConnection(services, this::history);
        this.calls = new LinkCalls(services, connection);

        this.synchronous = new SynchronousWrites(services, connection, calls);
        this.receiver = new Receiver(services, gossip);
    }

    public SynchronousLink synchronous() {
        return synchronous;
    }

    public void register(RequestTable table) {
        gossip.register(table);
        receiver.register(table);
    }

    /** Call once. */
    public void start(RecordFeed.Source feeds, Writes writes) {
        driver = new Driver(feeds, writes);
        ringAdopted();
    }

    public void ringAdopted() {
        onDriver(Driver::wake);
    }

    /** Records that are not acknowledged yet are sent again by the next sender. */
    public void stop() {
        onDriver(Driver::stop);
    }

    private void onDriver(Consumer<Driver> task) {
        Driver started = driver;
        if (started != null) {
            services.loop().post(() -> task.accept(started));
        }
    }

    /** As of the last round interval; empty without a link. */
    public Optional<LinkStatus> status() {
        return status;
    }

    /** The time before which this cluster has all writes of the linked cluster; {@link Long#MAX_VALUE} if it expects none. */
    public long importedMillis(Ring ring, int partition) {
        if (!ring.link().imports() || !ring.link().isBound() || ring.link().isDiverged()) {
            return Long.MAX_VALUE;
        }
        return Math.max(
                services.ledger().lastReceived(ring, partition).getRoundMillis(),
                Hlc.millis(services.repair().durableWatermark(partition)));
    }

    private LinkHistory history(Ring ring) {
        return LinkHistory.newBuilder()
                .setLinkId(ring.link().id())
                .setRecoveryEpoch(ring.recoveryEpoch())
                .setStarting(!gossip.isInformed())
                .addAllMarks(services.ledger().marks(ring))
                .setRolledBack(services.ledger().isRolledBack(ring))
                .setLacksMajority(!IntStream.range(0, ring.partitions())
                        .allMatch(partition -> services.reachesMajority(ring.replicas(partition))))
                .build();
    }

    /** The heap that records in transit take, in both directions. */
    public long memoryBytes() {
        return queuedBytes + synchronous.memoryBytes() + receiver.memoryBytes();
    }

    @Override
    public ClusterDescription describe(HandshakeRequest request) {
        ClusterDescription.Builder description = ClusterDescription.newBuilder().setClockMillis(services.millis());
        Ring ring = services.ring();
        if (ring == null) {
            return description.build();
        }
        if (ring.link().exists()) {
            if (ring.link().isBound()
                    && request.getHistory().getLinkId().equals(ring.link().id())) {
                services.ledger().mergeFromRemote(request.getHistory(), ring);
            }
            ClusterLink.Builder link = ring.link().table().toBuilder().clearAddress();
            description
                    .setLink(link)
                    .setHistory(history(ring))
                    .setReachedClusterId(connection.state(ring).remote().getClusterId());
            ring.members().forEach(member -> description.addStores(HexFormat.fromHexDigitsToLong(member.getStoreId())));
        }
        return description
                .setCluster(ring.cluster())
                .setClusterId(ring.clusterId())
                .setRingEpoch(ring.epoch())
                .setPartitions(ring.partitions())
                .setConflictResolution(ring.defaults().getConflictResolution())
                .setResolver(ring.defaults().getResolver())
                .setLoading(ring.isLoading())
                .setImportsReceipts(true)
                .setSupportsTypes(true)
                .build();
    }

    @Override
    public void importRecords(ImportRequest request, Consumer<ImportResponse> done) {
        receiver.importRecords(request, done);
    }

    /** Runs the periodic work while the ring has a link. Confined to the link's loop. */
    private final class Driver {
        private final RecordFeed.Source feeds;
        private final Writes writes;
        private final HlcAges ages =
                new HlcAges(services.node().clock(), services::millis, services.hlc()::aheadMillis);
        private @Nullable Sender sender;
        private @Nullable OwnershipCheck check;
        private @Nullable RecopySweep sweep;
        private @Nullable String linkId;
        private long sharedNanos;
        private long sinceNanos;
        private long sinceMillis;
        private boolean ticking;
        private boolean stopped;

        Driver(RecordFeed.Source feeds, Writes writes) {
            this.feeds = feeds;
            this.writes = writes;
        }

        void wake() {
            if (!ticking) {
                tick();
            }
        }

        void stop() {
            stopped = true;
            closeSender();
        }

        private void tick() {
            Ring ring = services.ring();
            ticking = !stopped && ring != null && ring.link().exists();
            if (ring == null || !ticking) {
                closeSender();
                status = Optional.empty();
                return;
            }
            services.loop().schedule(services.settings().roundInterval().toNanos(), this::tick);
            if (!ring.link().id().equals(linkId)) {
                linkId = ring.link().id();
                sinceMillis = services.millis();
                sinceNanos = services.nanos();
                sharedNanos =
                        sinceNanos - services.settings().handshakeInterval().toNanos();
                closeSender();
            }
            shareLedger(ring);
            connection.tick(ring);
            checkOwnership(ring);
            checkWrites(ring);
            updateSweep(ring);
            LinkConnection.State state = connection.state(ring);
            if (sender != null && (ring.link().isDiverged() || (state.isConnected() && !sender.continues(state)))) {
                closeSender();
            }
            if (sender == null
                    && ring.link().isBound()
                    && ring.link().exports()
                    && !ring.link().isDiverged()) {
                sender = new Sender(
                        services, connection, calls, gossip, feeds, ring.link(), state.remoteRecoveryEpoch());
            }
            if (sender != null) {
                sender.tick(ring);
                queuedBytes = sender.memoryBytes();
            }
            status = Optional.of(status(ring));
        }

        private void shareLedger(Ring ring) {
            boolean due = services.nanos() - sharedNanos
                    >= services.settings().handshakeInterval().toNanos();
            if (due || !gossip.isInformed()) {
                gossip.shareLedger(
                        ring,
                        services.nanos() - sinceNanos
                                > services.settings().requestTimeout().toNanos());
            }
            if (due) {
                sharedNanos = services.nanos();
                services.ledger().save(ring);
            }
        }

        /** A move could bring a value to a replica that was already swept. */
        private void updateSweep(Ring ring) {
            if (!ring.link().isRecopying() || !ring.moving().isEmpty()) {
                sweep = null;
            } else if (sweep == null || sweep.epoch() != ring.epoch()) {
                sweep = new RecopySweep(services, calls, receiver, ring);
                sweep.start();
            }
        }

        private void closeSender() {
            if (sender != null) {
                sender.close();
                sender = null;
                queuedBytes = 0;
            }
        }

        private void checkOwnership(Ring ring) {
            if (ring.link().isBound() || !ring.link().isPrimary()) {
                check = null;
            } else if (check == null || check.epoch() != ring.epoch()) {
                check = new OwnershipCheck(services, ring);
                check.start();
            }
        }

        /** A store that has yet to drain a partition may hold the only replica of a write, which no feed sees. */
        private void checkWrites(Ring ring) {
            if (ring.isReadOnly()
                    && !gossip.isQuiesced(ring, services.node().storeId())
                    && ring.moving().isEmpty()
                    && services.repair().drainedEpoch() >= ring.epoch()) {
                writes.count(count -> {
                    if (count == 0) {
                        services.loop().post(() -> gossip.onQuiesced(ring.epoch()));
                    }
                });
            }
        }

        private LinkStatus status(Ring ring) {
            LinkConnection.State state = connection.state(ring);
            LinkStatus.Builder report = LinkStatus.newBuilder()
                    .setRingEpoch(ring.epoch())
                    .setConnection(state.verdict().connection())
                    .setMessage(
                            state.isConnected() && sender != null
                                    ? sender.failure()
                                    : state.verdict().message())
                    .setRemoteCluster(state.remote().getCluster())
                    .setRemoteLoading(state.remote().getLoading())
                    .addAllRemoteTrustedCas(state.remote().getTrustedCasList())
                    .setRolledBack(services.ledger().isRolledBack(ring))
                    .setPromoted(services.ledger().isPromoted(ring))
                    .setRemoteDataLost(state.remoteLostData()
                            && state.remote()
                                    .getLink()
                                    .getId()
                                    .equals(ring.link().id()))
                    .setRemoteLacksMajority(state.remote().getHistory().getLacksMajority())
                    .setSwept(sweep != null && sweep.isComplete())
                    .setSentBytes(calls.sentBytes())
                    .setReceivedBytes(receiver.receivedBytes());
            if (state.verdict().offered()) {
                report.setOfferedClusterId(state.remote().getClusterId())
                        .setOfferedLinkId(
                                ring.link().isPrimary()
                                        ? ring.link().id()
                                        : state.remote().getLink().getId());
            }
            HandshakeRules.remoteDrain(ring, state.remote()).ifPresent(report::setRemoteDrain);
            if (check != null) {
                check.result()
                        .ifPresent(keys -> report.setOwnershipChecked(true).setRaftKeys(keys));
            }
            if (sender != null) {
                report.addAllDrainedPartitions(sender.drainedPartitions(ring));
            }
            ages.sample();
            new LinkLag(services, ring, sinceMillis, ages).addTo(report);
            return report.build();
        }
    }
}
