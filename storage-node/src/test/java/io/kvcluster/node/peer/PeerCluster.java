package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.CorrectedClock;
import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimNetwork;
import io.kvcluster.node.seams.SimTransport;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.link.Link;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.ProtocolLevel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Test fixture that runs the {@link PeerNetwork} of every node of a cluster in virtual time. */
public final class PeerCluster {
    public final SimWorld world;
    public final SimNetwork<PeerFrame> network;
    final Map<String, Node> nodes = new LinkedHashMap<>();
    PeerConfig config = PeerConfig.defaults();

    public PeerCluster(long seed) {
        world = new SimWorld(seed);
        network = new SimNetwork<>(world);
    }

    /** Starts and links the nodes. A store ID is derived from the first letter of the name, so IDs sort like names. */
    public PeerCluster start(String... names) {
        for (String name : names) {
            startNode(name, name, 1);
        }
        linkAll();
        return this;
    }

    Node startNode(String name, String address, int incarnation) {
        Node node = new Node(name, address, incarnation);
        nodes.put(name, node);
        return node;
    }

    /** Sets all nodes as the targets of every node. */
    void linkAll() {
        List<PeerTarget> targets = nodes.values().stream()
                .map(node -> new PeerTarget(node.storeId, node.name, List.of(node.address), 1))
                .toList();
        nodes.values().forEach(node -> node.peerNetwork.setTargets(targets));
    }

    public PeerCluster awaitLinked() {
        world.runUntil(
                "all are linked",
                10_000,
                () -> nodes.values().stream()
                        .allMatch(node ->
                                nodes.values().stream().allMatch(other -> other == node || node.isLinkedWith(other))));
        world.runForMillis(100);
        return this;
    }

    public Node get(String name) {
        return nodes.get(name);
    }

    public void kill(String name) {
        Node node = nodes.remove(name);
        network.kill(node.address);
        node.peerLoop.kill();
        node.coreLoops.forEach(SimLoop::kill);
    }

    /** Stops the node without notifying its peers, so their links stay half-open. */
    void losePower(String name) {
        Node node = nodes.remove(name);
        network.vanish(node.address);
        node.peerLoop.kill();
        node.coreLoops.forEach(SimLoop::kill);
    }

    static PeerMessage.Builder read(String key) {
        return PeerMessage.newBuilder()
                .setReadRequest(ReadRequest.newBuilder().setKey(com.google.protobuf.ByteString.copyFromUtf8(key)));
    }

    static String storeIdOf(String name) {
        return "%016x".formatted((long) name.charAt(0));
    }

    /** A simulated node. It responds to each read with the key as the record. */
    public final class Node implements LocalStoreInfo, RingSource, HlcObserver, PeerRequestHandler {
        final String name;
        final String storeId;
        final String address;
        public final SimClock clock = new SimClock(world);
        final SimLoop peerLoop;
        final List<SimLoop> coreLoops;
        final SimLoop io;
        final SimTransport<PeerFrame> transport;
        final RecordingTransport tap;
        public final PeerNetwork peerNetwork;
        /**
         * The corrected time that a real node's HLC follows. In this fixture, {@link #current} uses the uncorrected
         * clock instead.
         */
        public final CorrectedClock correctedClock = new CorrectedClock(clock);

        long agreedHlc;

        int incarnation;
        long durableLsn = 100;
        /** If true, the durable LSN advances each time it is read. */
        boolean advanceLsnOnRead;

        long drainedEpoch;
        String clusterId = "cluster-1";
        RingTable ring;
        final List<String> offeredRings = new ArrayList<>();
        final List<String> observedRings = new ArrayList<>();
        final List<PeerMessage> requests = new ArrayList<>();
        final List<Integer> requestBatches = new ArrayList<>();
        boolean responding = true;
        /** The store IDs that a forced recovery has excluded. */
        final List<String> excluded = new ArrayList<>();

        /** Replaces the fixture's own responses. */
        PeerRequestHandler handler;
        /** Delay before each response. */
        long responseDelayMillis;

        Node(String name, String address, int incarnation) {
            this.name = name;
            this.storeId = storeIdOf(name);
            this.address = address;
            this.incarnation = incarnation;
            this.peerLoop = new SimLoop(world, name + "-peers", 1_000);
            this.coreLoops =
                    List.of(new SimLoop(world, name + "-core-0", 1_000), new SimLoop(world, name + "-core-1", 1_000));
            this.io = new SimLoop(world, name + "-io", 10_000);
            this.transport = network.join(address, io::post);
            this.tap = new RecordingTransport(transport);
            this.peerNetwork = new PeerNetwork(
                    config,
                    new PeerContext(
                            this,
                            this,
                            this,
                            tap,
                            clock,
                            correctedClock,
                            world.newRandom(name + incarnation),
                            peerLoop,
                            List.copyOf(coreLoops),
                            TestMemory.ample()));
            peerNetwork.start(this);
        }

        /** Pauses the node as SIGSTOP does. No task runs, and incoming frames are queued. */
        void pause() {
            loops().forEach(SimLoop::pause);
        }

        void resume() {
            loops().forEach(SimLoop::resume);
        }

        private List<SimLoop> loops() {
            return List.of(peerLoop, coreLoops.get(0), coreLoops.get(1), io);
        }

        OutcomeRecorder request(String peer, PeerMessage.Builder request, int loop, long withinMillis) {
            OutcomeRecorder asked = new OutcomeRecorder(coreLoops.get(loop));
            coreLoops
                    .get(loop)
                    .post(() -> peerNetwork.sendRequest(
                            storeIdOf(peer),
                            request,
                            coreLoops.get(loop),
                            world.nanos() + withinMillis * 1_000_000,
                            asked));
            return asked;
        }

        OutcomeRecorder request(String peer, String key) {
            return request(peer, read(key), 0, 1_000);
        }

        PeerReport report(String peer) {
            return peerNetwork.reports().stream()
                    .filter(report -> report.storeId().equals(storeIdOf(peer)))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(name + " does not know " + peer));
        }

        boolean isLinkedWith(Node other) {
            return peerNetwork.reports().stream()
                    .anyMatch(report -> report.storeId().equals(other.storeId)
                            && !report.address().isEmpty());
        }

        @Override
        public void handle(String fromStoreId, List<PeerMessage> batch, Responder responder) {
            if (handler != null) {
                handler.handle(fromStoreId, batch, responder);
                return;
            }
            requests.addAll(batch);
            requestBatches.add(batch.size());
            for (PeerMessage request : batch) {
                if (responding && request.getId() != 0) {
                    coreLoops
                            .get(0)
                            .schedule(responseDelayMillis * 1_000_000, () -> responder.respond(responseTo(request)));
                }
            }
        }

        @Override
        public long current() {
            return clock.wallMillis() << 16;
        }

        @Override
        public boolean tryObserve(long hlc) {
            return accepts(hlc);
        }

        @Override
        public boolean accepts(long hlc) {
            return (hlc >>> 16) <= Math.max(clock.wallMillis(), agreedHlc >>> 16) + 2_000;
        }

        @Override
        public void recordAgreed(long hlc) {
            agreedHlc = Math.max(agreedHlc, hlc);
        }

        @Override
        public RingTable table() {
            return ring;
        }

        @Override
        public boolean isSeparatedFrom(String other) {
            return excluded.contains(other);
        }

        @Override
        public void onRingReceived(String fromStoreId, RingTable table) {
            offeredRings.add(fromStoreId + "@" + table.getEpoch());
            if (ring == null || table.getEpoch() > ring.getEpoch()) {
                ring = table;
            }
        }

        @Override
        public void onRingReported(String from, long epoch, String hash) {
            observedRings.add(from + "@" + epoch + "#" + hash);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String storeId() {
            return storeId;
        }

        @Override
        public int incarnation() {
            return incarnation;
        }

        @Override
        public String clusterId() {
            return clusterId;
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public long durableLsn() {
            durableLsn += advanceLsnOnRead ? 1 : 0;
            return durableLsn;
        }

        @Override
        public boolean ready() {
            return true;
        }

        @Override
        public long drainedEpoch() {
            return drainedEpoch;
        }
    }

    static PeerMessage.Builder responseTo(PeerMessage request) {
        return PeerMessage.newBuilder()
                .setId(request.getId())
                .setReadAnswer(ReadAnswer.newBuilder()
                        .setStatus(PeerStatus.OK)
                        .setRecord(request.getReadRequest().getKey()));
    }

    /** Records every outcome of one request, so that tests can check that there is exactly one. */
    static final class OutcomeRecorder implements PeerResponseListener {
        private final SimLoop loop;
        final List<String> outcomes = new ArrayList<>();

        OutcomeRecorder(SimLoop loop) {
            this.loop = loop;
        }

        @Override
        public void onResponse(PeerMessage answer) {
            add(answer.getReadAnswer().getRecord().toStringUtf8());
        }

        @Override
        public void onFailure(PeerFailure why) {
            add(why.name());
        }

        private void add(String outcome) {
            if (!loop.isCurrent()) {
                throw new AssertionError("heard on another loop than the one that asked");
            }
            outcomes.add(outcome);
        }
    }

    /** Wraps a node's transport to record the frames that it sends and the addresses that it dials. */
    static final class RecordingTransport implements Transport<PeerFrame> {
        private final Transport<PeerFrame> real;
        final List<PeerFrame> sent = new ArrayList<>();
        final List<String> dialled = new ArrayList<>();

        /** The newest protocol version that the node's Hellos announce. */
        int protocolMax = ProtocolLevel.NEWEST.version();
        /** Changes the node's Hellos before they are sent. */
        Consumer<Hello.Builder> editHello = _ -> {};

        Acceptor<PeerFrame> acceptor;

        RecordingTransport(Transport<PeerFrame> real) {
            this.real = real;
        }

        @Override
        public Link<PeerFrame> connect(String address, boolean bulk, Listener<PeerFrame> listener) {
            dialled.add(address + (bulk ? "/bulk" : ""));
            return real.connect(address, bulk, new WrappingListener(listener));
        }

        @Override
        public void accept(Acceptor<PeerFrame> acceptor) {
            this.acceptor = acceptor;
            real.accept(link -> new WrappingListener(acceptor.accepted(new RecordingLink(link))));
        }

        private PeerFrame withEditedHello(PeerFrame frame) {
            Hello.Builder hello = frame.getHello().toBuilder().setProtocolMax(protocolMax);
            editHello.accept(hello);
            return frame.toBuilder().setHello(hello).build();
        }

        /** Returns the sent frames that contain a message other than a heartbeat or ring update. */
        List<PeerFrame> dataFrames() {
            return sent.stream()
                    .filter(frame -> frame.getMessagesList().stream()
                            .anyMatch(message -> !message.hasHeartbeat() && !message.hasRingUpdate()))
                    .toList();
        }

        private final class WrappingListener implements Listener<PeerFrame> {
            private final Listener<PeerFrame> owner;

            WrappingListener(Listener<PeerFrame> owner) {
                this.owner = owner;
            }

            @Override
            public void opened(Link<PeerFrame> link) {
                owner.opened(new RecordingLink(link));
            }

            @Override
            public void received(PeerFrame frame) {
                owner.received(frame);
            }

            @Override
            public void ready() {
                owner.ready();
            }

            @Override
            public void closed(String why) {
                owner.closed(why);
            }
        }

        private final class RecordingLink implements Link<PeerFrame> {
            private final Link<PeerFrame> link;

            RecordingLink(Link<PeerFrame> link) {
                this.link = link;
            }

            @Override
            public boolean isReady() {
                return link.isReady();
            }

            @Override
            public void send(PeerFrame frame) {
                if (!link.isReady()) {
                    throw new AssertionError("sent into a link that was not ready");
                }
                sent.add(frame);
                link.send(frame.hasHello() ? withEditedHello(frame) : frame);
            }

            @Override
            public void wake() {
                link.wake();
            }

            @Override
            public void close(String why) {
                link.close(why);
            }

            @Override
            public boolean isOutdated() {
                return link.isOutdated();
            }

            @Override
            public String remoteAddress() {
                return link.remoteAddress();
            }
        }
    }
}
