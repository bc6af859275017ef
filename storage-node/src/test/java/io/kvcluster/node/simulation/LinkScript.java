package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.change.DesiredLink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Two scripted clusters: the primary "east" and the secondary "west". Every member is a replica of every partition. Anti-entropy
 * repair runs only when a script or a restart triggers it.
 */
final class LinkScript {
    /** The multi-writer prefix of the scripts that have one. */
    static final List<String> SHARED = List.of("shared/");

    static final Key KEY = Key.of("key");
    static final Key SHARED_KEY = Key.of("shared/key");
    static final long MEMORY_BYTES = 64 << 10;

    /** A healthy link delivers a write within this time, even after a restart of its sender. */
    private static final int DELIVERY_MILLIS = 3_000;

    private static final SimPlan.RepairPlan ON_REQUEST =
            new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, 1_000, 3_600_000, 100);

    final SimWan wan;
    final MoveScript east;
    final MoveScript west;
    final SimLinkOperator eastLink;
    final SimLinkOperator westLink;

    /** Starts both clusters. The primary has no link yet. */
    LinkScript(int eastReplicas, int westReplicas, List<String> prefixes) {
        this(eastReplicas, westReplicas, prefixes, UnaryOperator.identity());
    }

    /** @param westEdit changes the secondary */
    LinkScript(int eastReplicas, int westReplicas, List<String> prefixes, UnaryOperator<Site> westEdit) {
        this(eastReplicas, westReplicas, prefixes, westEdit, FeedSettings.DEFAULT);
    }

    /** @param feed the limits of the primary's change feeds */
    LinkScript(
            int eastReplicas,
            int westReplicas,
            List<String> prefixes,
            UnaryOperator<Site> westEdit,
            FeedSettings feed) {
        this(
                new SimRun(1, false),
                eastReplicas,
                westReplicas,
                prefixes,
                westEdit,
                NodeSetup.DEFAULT.with(feed),
                NodeSetup.DEFAULT);
    }

    LinkScript(
            SimRun run,
            int eastReplicas,
            int westReplicas,
            List<String> prefixes,
            UnaryOperator<Site> westEdit,
            NodeSetup eastSetup,
            NodeSetup westSetup) {
        wan = new SimWan(run, SimWan.shortIntervals(MEMORY_BYTES));
        Site secondary = westEdit.apply(new Site(wan, "west").asSecondary(Site.linkTo("east", prefixes)));
        east = start(eastSetup.at(new Site(wan, "east")), eastReplicas);
        west = start(westSetup.at(secondary), westReplicas);
        eastLink = operate(east, Site.linkTo("west", prefixes));
        westLink = operate(west, Site.linkTo("east", prefixes));
    }

    static LinkScript linked(int eastReplicas, int westReplicas, List<String> prefixes) {
        LinkScript script = new LinkScript(eastReplicas, westReplicas, prefixes);
        script.link();
        return script;
    }

    static MoveScript start(Site site, int replicas) {
        return start(NodeSetup.DEFAULT.at(site), replicas);
    }

    static MoveScript start(NodeSetup setup, int replicas) {
        int majority = replicas / 2 + 1;
        MoveScript script = new MoveScript(replicas, replicas, majority, majority, ON_REQUEST, MoveFault.NONE, setup);
        script.await(
                "all nodes are linked",
                () -> script.cluster.converged(script.ring().epoch()));
        return script;
    }

    static SimLinkOperator operate(MoveScript script, DesiredLink desired) {
        return new SimLinkOperator(script.cluster, script.operator, desired);
    }

    /** Creates the link, and waits until the secondary serves requests. */
    void link() {
        eastLink.create();
        awaitConnected();
    }

    void awaitConnected() {
        east.await(
                "the link is connected",
                () -> !west.ring().isLoading()
                        && eastLink.allReport(LinkStatus.Connection.CONNECTED)
                        && westLink.allReport(LinkStatus.Connection.CONNECTED)
                        && eastLink.statuses().values().stream().noneMatch(LinkStatus::getRemoteLoading));
    }

    /** Cuts the network between the clusters, and waits until the primary has noticed. */
    void disconnect() {
        wan.cut();
        east.await("the link is down", () -> eastLink.allReport(LinkStatus.Connection.DISCONNECTED));
    }

    void runForMillis(long millis) {
        wan.run.world.runForMillis(millis);
        assertThat(wan.run.violation).isEmpty();
    }

    void deliver() {
        runForMillis(DELIVERY_MILLIS);
    }

    /** Runs enough anti-entropy repair in both clusters to collect every earlier tombstone that may be collected. */
    void repair() {
        for (int round = 0; round < 6; round++) {
            runForMillis(1_000);
            Stream.of(east, west).forEach(script -> new Replicas(script.cluster).repairNow());
        }
        runForMillis(2_000);
    }

    /** Restarts all processes at once, which loses the journals and the checkpoints. */
    static void restart(MoveScript script) {
        script.cluster.machines.forEach(SimMachine::kill);
        script.cluster.machines.forEach(SimMachine::boot);
        script.await(
                "the cluster has restarted",
                () -> script.cluster.converged(script.ring().epoch()));
    }

    /** Returns the first import of the key that any node has sent. */
    SimWan.Import firstImportOf(Key key) {
        return wan.imports().stream()
                .filter(sent -> sent.keys().contains(key.toString()))
                .findFirst()
                .orElseThrow();
    }

    static SimMachine first(MoveScript script) {
        return script.cluster.machines.getFirst();
    }

    static int partitionOf(MoveScript script, Key key) {
        return script.ring().partitionOf(key.bytes());
    }

    static ReplicaProbe probe(MoveScript script, SimMachine machine, Key key) {
        return new ReplicaProbe(script, machine, partitionOf(script, key));
    }

    /** Returns the key's record on each replica. */
    static List<KeyRecord> records(MoveScript script, Key key) {
        return script.cluster.machines.stream()
                .map(machine -> probe(script, machine, key).record(key))
                .toList();
    }

    /** Writes at quorum, asserts success and returns the version. */
    static long put(MoveScript script, Key key, String value) {
        Outcome outcome = script.put(first(script), key, value, ConsistencyLevel.QUORUM);
        StrongScript.applied(outcome);
        return ((Outcome.Applied) outcome).version();
    }

    static void delete(MoveScript script, Key key) {
        StrongScript.applied(script.delete(first(script), key, ConsistencyLevel.QUORUM));
    }

    /** Returns a put for the first machine, with a deadline of two seconds. */
    static Command putCommand(MoveScript script, Key key, String value, ConsistencyLevel level, ReplicationMode mode) {
        RequestContext request = RequestContexts.of(level, first(script).clock.nanos() + 2_000_000_000L)
                .withReplication(mode);
        return new Command.Put(key, value.getBytes(StandardCharsets.UTF_8), new byte[0], 0, request);
    }

    static Outcome putSynchronously(MoveScript script, Key key, String value) {
        return script.outcome(
                first(script), putCommand(script, key, value, ConsistencyLevel.QUORUM, ReplicationMode.SYNC));
    }

    /** Returns the key's live values at quorum. */
    static List<String> get(MoveScript script, Key key) {
        return script.get(first(script), key, ConsistencyLevel.QUORUM).stream()
                .filter(value -> !value.isEmpty())
                .toList();
    }
}
