package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.link.RemoteCluster;
import io.kvcluster.node.link.RemoteCluster.Reply;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The network between clusters. Each request goes to a random node of the cluster at its address. Requests and responses can be delayed
 * or lost, and an import can arrive a second time much later.
 */
final class SimWan {
    private static final long MILLIS = 1_000_000;
    private static final int MAX_DUPLICATE_DELAY_MILLIS = 12_000;

    final SimRun run;
    final LinkSettings settings;

    private final RandomGenerator random;
    private final Map<String, SimCluster> clusters = new HashMap<>();
    private final Set<SimCluster> muted = new HashSet<>();
    private final List<Import> imports = new ArrayList<>();
    private int latencyMillis = 5;
    private int faultPercent;
    private long bytesInFlight;

    private Predicate<Import> dropped = _ -> false;

    /** An import request that a node has sent, whether or not it arrived. */
    record Import(SimMachine sender, String address, ImportRequest request, long sentNanos) {
        List<String> keys() {
            return request.getRecordsList().stream()
                    .map(record -> record.getKey().toStringUtf8())
                    .toList();
        }
    }

    SimWan(SimRun run, LinkSettings settings) {
        this.run = run;
        this.settings = settings;
        this.random = run.world.newRandom("wide-area network");
    }

    /** Returns settings whose intervals are shortened like those of the peer protocol. */
    static LinkSettings shortIntervals(long memoryBytes) {
        return new LinkSettings(
                Duration.ofMillis(100),
                Duration.ofMillis(200),
                Duration.ofMillis(300),
                Duration.ofMillis(700),
                Duration.ofSeconds(2),
                memoryBytes);
    }

    /** Makes the address lead to the cluster, instead of any earlier one. */
    void attach(String address, SimCluster cluster) {
        clusters.put(address, cluster);
    }

    // --- faults

    /** Refuses connections to the address. */
    void detach(String address) {
        clusters.remove(address);
    }

    /** Each message takes between this time and twice as long. */
    void setLatencyMillis(int millis) {
        latencyMillis = millis;
    }

    /** Sets the share of responses that are lost, and of imports that arrive again later. */
    void setFaultPercent(int percent) {
        faultPercent = percent;
    }

    /** Loses the requests and the responses that the cluster sends. */
    void mute(SimCluster cluster) {
        run.trace.log(
                "wan",
                () -> "loses the messages of "
                        + cluster.setup.site().orElseThrow().name());
        muted.add(cluster);
    }

    /** Loses all messages. */
    void cut() {
        run.trace.log("wan", () -> "is cut");
        muted.addAll(clusters.values());
    }

    /** Loses the imports that match. */
    void drop(Predicate<Import> matches) {
        dropped = matches;
    }

    void heal() {
        run.trace.log("wan", () -> "heals");
        muted.clear();
        dropped = _ -> false;
    }

    // --- inspection

    /** Returns every import with records that was sent so far. */
    List<Import> imports() {
        return List.copyOf(imports);
    }

    /** The size of the imports whose senders wait for a response. */
    long bytesInFlight() {
        return bytesInFlight;
    }

    /** Delivers the import now, even if the network is cut. Its sender receives no response. */
    void redeliver(Import sent, Consumer<Reply<ImportResponse>> done) {
        deliver(sent.address(), (core, respond) -> receive(sent, core, respond), done);
    }

    // --- requests

    RemoteCluster client(SimMachine sender) {
        return new RemoteCluster() {
            @Override
            public void handshake(
                    String address,
                    HandshakeRequest request,
                    long timeoutNanos,
                    Consumer<Reply<ClusterDescription>> done) {
                call(
                        sender,
                        address,
                        timeoutNanos,
                        (core, respond) -> respond.accept(core.links().describe(request)),
                        done);
            }

            @Override
            public void importRecords(
                    String address, ImportRequest request, long timeoutNanos, Consumer<Reply<ImportResponse>> done) {
                send(new Import(sender, address, request, run.world.nanos()), timeoutNanos, done);
            }
        };
    }

    private void send(Import sent, long timeoutNanos, Consumer<Reply<ImportResponse>> done) {
        run.trace.log(sent.sender().name, () -> "sends " + describe(sent.request()));
        if (sent.request().getRecordsCount() > 0) {
            imports.add(sent);
        }
        if (random.nextInt(100) < faultPercent) {
            run.world.at(random.nextInt(MAX_DUPLICATE_DELAY_MILLIS) * MILLIS, () -> {
                run.marks.add(Mark.LINK_LATE_DUPLICATE);
                redeliver(sent, _ -> {});
            });
        }
        boolean arrives = !dropped.test(sent);
        int bytes = sent.request().getSerializedSize();
        bytesInFlight += bytes;
        this.<ImportResponse>call(
                sent.sender(),
                sent.address(),
                timeoutNanos,
                (core, respond) -> {
                    if (arrives) {
                        receive(sent, core, respond);
                    }
                },
                reply -> {
                    bytesInFlight -= bytes;
                    run.trace.log(
                            sent.sender().name,
                            () -> "has sent " + sent.keys() + ": "
                                    + reply.toString().replace('\n', ' '));
                    done.accept(reply);
                });
    }

    private void receive(Import sent, NodeCore core, Consumer<ImportResponse> respond) {
        run.trace.log(
                "wan",
                () -> "delivers what " + sent.sender().name + " sent at " + sent.sentNanos() / MILLIS + " ms: "
                        + sent.keys());
        core.links().importRecords(sent.request(), respond);
    }

    private static String describe(ImportRequest request) {
        return request.getRecordsList().stream()
                        .map(record -> record.getKey().toStringUtf8() + " = "
                                + TracingComponents.text(record.getRecord().toByteArray()))
                        .toList()
                + ", floors "
                + request.getCheckpointsList().stream()
                        .map(checkpoint -> checkpoint.getPartition() + ": " + Long.toHexString(checkpoint.getFloor()))
                        .toList();
    }

    private <T> void call(
            SimMachine sender,
            String address,
            long timeoutNanos,
            BiConsumer<NodeCore, Consumer<T>> serve,
            Consumer<Reply<T>> done) {
        boolean[] ended = new boolean[1];
        Consumer<Reply<T>> end = reply -> {
            if (!ended[0]) {
                ended[0] = true;
                done.accept(reply);
            }
        };
        run.world.at(timeoutNanos, () -> end.accept(new Reply.Failed<>("deadline exceeded")));
        transmit(
                sender.cluster,
                () -> deliver(address, serve, reply -> {
                    if (random.nextInt(100) < faultPercent) {
                        run.marks.add(Mark.LINK_RESPONSE_LOST);
                        transmit(clusters.get(address), () -> end.accept(new Reply.Failed<>("connection reset")));
                    } else {
                        transmit(clusters.get(address), () -> end.accept(reply));
                    }
                }));
    }

    private void transmit(@Nullable SimCluster from, Runnable arrival) {
        if (!muted.contains(from)) {
            run.world.at(latencyMillis * MILLIS + random.nextLong(latencyMillis * MILLIS), arrival);
        }
    }

    private <T> void deliver(String address, BiConsumer<NodeCore, Consumer<T>> serve, Consumer<Reply<T>> done) {
        SimCluster cluster = clusters.get(address);
        List<SimMachine> running = cluster == null
                ? List.of()
                : cluster.machines.stream()
                        .filter(machine -> machine.core() != null)
                        .toList();
        if (running.isEmpty()) {
            done.accept(new Reply.Failed<>("connection refused"));
            return;
        }
        running.get(random.nextInt(running.size()))
                .post(core -> serve.accept(core, response -> done.accept(new Reply.Received<>(response))));
    }
}
