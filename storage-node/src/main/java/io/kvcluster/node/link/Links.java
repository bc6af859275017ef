package io.kvcluster.node.link;

import io.kvcluster.node.coordinator.SynchronousLink;
import io.kvcluster.node.feed.LinkFeed;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.Ring;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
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
        this.connection = new LinkConnection(services);
        this.calls = new LinkCalls(services, connection);
        this.gossip = new CheckpointGossip(services);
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
    public void start(LinkFeed.Source feeds, Writes writes) {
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
            description
                    .setLink(ring.link().table().toBuilder().clearAddress())
                    .setReachedClusterId(connection.state(ring).remote().getClusterId());
            ring.members().forEach(member -> description.addStores(HexFormat.fromHexDigitsToLong(member.getStoreId())));
        }
        return description
                .setCluster(ring.cluster())
                .setClusterId(ring.clusterId())
                .setPartitions(ring.partitions())
                .setConflictResolution(ring.defaults().getConflictResolution())
                .setResolver(ring.defaults().getResolver())
                .setLoading(ring.isLoading())
                .build();
    }

    @Override
    public void importRecords(ImportRequest request, Consumer<ImportResponse> done) {
        receiver.importRecords(request, done);
    }

    /** Runs the periodic work while the ring has a link. Confined to the link's loop. */
    private final class Driver {
        private final LinkFeed.Source feeds;
        private final Writes writes;
        private @Nullable Sender sender;
        private @Nullable OwnershipCheck check;
        private @Nullable String linkId;
        private long sinceMillis;
        private boolean ticking;
        private boolean stopped;

        Driver(LinkFeed.Source feeds, Writes writes) {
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
                closeSender();
            }
            connection.tick(ring);
            checkOwnership(ring);
            checkWrites(ring);
            if (sender == null && ring.link().isBound() && ring.link().exports()) {
                sender = new Sender(services, connection, calls, gossip, feeds, ring.link());
            }
            if (sender != null) {
                sender.tick(ring);
                queuedBytes = sender.memoryBytes();
            }
            status = Optional.of(status(ring));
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
                    .setSentBytes(calls.sentBytes())
                    .setReceivedBytes(receiver.receivedBytes());
            if (state.verdict().offered()) {
                report.setOfferedClusterId(state.remote().getClusterId())
                        .setOfferedLinkId(
                                ring.link().isPrimary()
                                        ? ring.link().id()
                                        : state.remote().getLink().getId());
            }
            if (check != null) {
                check.result()
                        .ifPresent(keys -> report.setOwnershipChecked(true).setRaftKeys(keys));
            }
            if (sender != null) {
                report.addAllDrainedPartitions(sender.drainedPartitions(ring));
            }
            new LinkLag(services, ring, sinceMillis).addTo(report);
            return report.build();
        }
    }
}
