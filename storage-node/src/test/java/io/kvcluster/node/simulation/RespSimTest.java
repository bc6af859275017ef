package io.kvcluster.node.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.proto.link.LinkStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis clients on simulated clusters: with crashes and moves, backups and links. */
class RespSimTest extends RespScript {
    private static final String ADD = "EVAL \"return redis.call('incrby', KEYS[1], 1)\" 1 ";

    /** One caller, which increments and reads a counter in many ways, and moves units between two hashes. */
    private final class Caller {
        private final MoveScript script;
        private final RandomGenerator random;
        private final CounterHistory history;
        private BooleanSupplier ended = () -> true;
        int acknowledged;

        Caller(MoveScript script, RandomGenerator random, CounterHistory history) {
            this.script = script;
            this.random = random;
            this.history = history;
        }

        void step(boolean mayStart) {
            if (!ended.getAsBoolean()) {
                return;
            }
            ended = () -> true;
            SimMachine machine = script.cluster.machines.get(random.nextInt(script.cluster.machines.size()));
            if (!mayStart || machine.core() == null) {
                return;
            }
            switch (random.nextInt(8)) {
                case 0 -> count(machine, true, "INCR n");
                case 1 -> count(machine, true, ADD + "n");
                case 2 -> count(machine, true, "EVAL \"return redis.call('incr', 'n')\" 0");
                case 3 -> count(machine, true, "MULTI", "SET other x", "INCR n", "EXEC");
                case 4 -> count(machine, false, "GET n");
                case 5 -> incrementNatively(machine);
                case 6 -> send(machine, _ -> {}, "MULTI", "HINCRBY from f -1", "HINCRBY to f 1", "EXEC");
                default ->
                    send(
                            machine,
                            reply -> assertThat(reply).matches("-.*|\\[(0|nil), (0|nil)]|\\[-(\\d+), \\3]"),
                            "MULTI",
                            "HGET from f",
                            "HGET to f",
                            "EXEC");
            }
        }

        private void send(SimMachine machine, Consumer<String> done, String... commands) {
            NodeCore core = machine.core();
            MemoryConnection client = connect(machine).send(commands);
            ended = () -> {
                boolean replied = client.replies().size() == commands.length;
                if (replied || !core.equals(machine.core())) {
                    done.accept(replied ? client.replies().getLast() : "-UNKNOWN the node crashed");
                    return true;
                }
                return false;
            };
        }

        private void count(SimMachine machine, boolean increments, String... commands) {
            long invoked = script.cluster.world.nanos();
            send(machine, reply -> record(increments, reply, invoked), commands);
        }

        private void incrementNatively(SimMachine machine) {
            long invoked = script.cluster.world.nanos();
            NodeCore core = machine.core();
            List<Outcome> outcome = new ArrayList<>();
            machine.submit(
                    TwoPhaseScript.command(machine, TwoPhaseScript.txn(TwoPhaseScript.add(Key.of("n"), 1)), 2_000),
                    outcome::add);
            ended = () -> {
                if (outcome.isEmpty() && core.equals(machine.core())) {
                    return false;
                }
                record(
                        true,
                        switch (outcome.isEmpty() ? null : outcome.getFirst()) {
                            case Outcome.Committed done ->
                                new String(done.results().getFirst().value(), UTF_8);
                            case Outcome.NotApplied _ -> "-TRYAGAIN";
                            case null, default -> "-UNKNOWN";
                        },
                        invoked);
                return true;
            };
        }

        private void record(boolean increments, String reply, long invoked) {
            long now = script.cluster.world.nanos();
            if (!reply.startsWith("-")) {
                acknowledged++;
                history.add(
                        increments ? CounterHistory.Kind.INCREMENT : CounterHistory.Kind.READ,
                        Long.parseLong(reply.replace("nil", "0").replaceAll("\\D", "")),
                        invoked,
                        now);
            } else if (!reply.startsWith("-TRYAGAIN")) {
                assertThat(reply).startsWith("-UNKNOWN");
                if (increments) {
                    history.add(CounterHistory.Kind.UNKNOWN, 0, invoked, now);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("tier2")
    void historiesAreLinearizableUnderCrashesAndMoves(long seed) {
        MoveScript script = start(4, NodeSetup.DEFAULT);
        RandomGenerator random = new SplittableRandom(seed);
        CounterHistory history = new CounterHistory();
        List<Caller> callers = Stream.generate(() -> new Caller(script, random, history))
                .limit(5)
                .toList();
        long epoch = script.ring().epoch();
        script.operator.setDesired(4, 4, 3, 3);
        for (int millis = 0; millis < 18_000; millis += 10) {
            boolean running = millis < 12_000;
            if (running && millis % 1_500 == 700) {
                SimMachine victim = script.cluster.machines.get(random.nextInt(4));
                if (random.nextBoolean()) {
                    victim.kill();
                } else {
                    victim.losePower();
                }
            } else if (millis % 1_500 == 1_400) {
                script.cluster.machines.stream()
                        .filter(machine -> !machine.isUp())
                        .forEach(SimMachine::boot);
            }
            callers.forEach(caller -> caller.step(running));
            script.cluster.world.runForMillis(10);
        }
        script.awaitSettled();

        long now = script.cluster.world.nanos();
        List<String> last = run(script, "INCR n", "HINCRBY from f 0", "HINCRBY to f 0");
        assertThat(history.add(CounterHistory.Kind.INCREMENT, Long.parseLong(last.getFirst()), now, now)
                        .violation())
                .isEmpty();
        assertThat(last.get(1)).isEqualTo("-" + last.get(2));
        assertThat(callers.stream().mapToInt(caller -> caller.acknowledged).sum())
                .isGreaterThan(100);
        assertThat(script.ring().epoch()).isGreaterThan(epoch + 2);
    }

    @Test
    void aScanSurvivesTheLossOfItsNodeAndSkipsNoKey() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        List<SimMachine> nodes = script.cluster.machines;
        run(
                script,
                IntStream.range(1_000, 1_140).mapToObj(i -> "SET s" + i + " v").toArray(String[]::new));
        String cursor = run(script, "SCAN 0 MATCH s*").getFirst().split("[\\[,]", 3)[1];
        String unshared = run(script, "SCAN 0 MATCH s*").getFirst().split("[\\[,]", 3)[1];

        assertThat(run(script, nodes.get(1), "SCAN " + cursor + " MATCH s*").getFirst())
                .startsWith("[0, [s1128, ");
        assertThat(run(script, nodes.get(1), "SCAN " + cursor + " MATCH s1*").getFirst())
                .as("another query")
                .contains("[s1000, ");
        nodes.getFirst().takeOffline();
        assertThat(run(script, nodes.get(2), "SCAN " + unshared + " MATCH s*").getFirst())
                .contains("[s1000, ");
    }

    @Test
    void scriptsAreFoundAndFlushedOnOtherNodes() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        List<SimMachine> nodes = script.cluster.machines;
        String name = run(script, "SCRIPT LOAD 'return 7'").getFirst();
        assertThat(run(script, nodes.get(1), "EVALSHA " + name + " 1 k")).containsExactly("7");
        assertThat(run(script, nodes.get(2), "SCRIPT FLUSH", "SCRIPT EXISTS " + name))
                .containsExactly("OK", "[0]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScriptWithoutKeysKeepsItsPlaceInAPipeline(boolean strictOrder) {
        settings = new RedisSettings(strictOrder, false, false, true);
        assertThat(run(start(3, NodeSetup.DEFAULT), "INCR n", "EVAL \"return redis.call('incr', 'n')\" 0", "INCR n"))
                .containsExactly("1", "2", "3");
    }

    /** Lock libraries release with a script. */
    @Test
    void fullDisksAllowAScriptThatOnlyDeletes() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        run(script, "SET lock 1 NX");
        script.machines(script.ring().replicas(0)).forEach(machine -> machine.setDiskFull(true));
        script.cluster.world.runForMillis(3_000);

        assertThat(run(script, ADD + "lock").getFirst()).startsWith("-OOM DISK_FULL");
        assertThat(run(script, "EVAL \"return redis.call('del', KEYS[1])\" 1 lock", "EXISTS lock"))
                .containsExactly("1", "0");
    }

    @Test
    void aLeaderWithoutScriptsRefusesThem() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine leader = script.leader(0);
        script.cluster.runsScripts = false;
        leader.kill();
        leader.boot();
        script.cluster.world.runForMillis(15_000);
        assertThat(script.leader(0)).isEqualTo(leader);
        assertThat(run(script, script.othersThan(leader).getFirst(), ADD + script.keyOf(0))
                        .getFirst())
                .startsWith("-TRYAGAIN NOT_BUILT")
                .contains("spec.resp.scripts");
    }

    @Test
    void aRestartedNodeRetriesUntilItKnowsTheReleasesOfItsPeers() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine restarted = LinkScript.first(script);
        SimMachine late = script.cluster.machines.getLast();
        late.kill();
        restarted.kill();
        restarted.boot();
        script.await("the restart", () -> restarted.core() != null);
        script.cluster.world.runForMillis(200);
        MemoryConnection client = connect(restarted).send("INCR a");
        script.cluster.world.runForMillis(500);
        late.boot();
        script.await("the reply", () -> !client.replies().isEmpty());
        assertThat(client.replies()).containsExactly("1");
    }

    @Test
    void aMajorityThatRestartsWithoutTheOperatorStillServesCounters() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine absent = script.cluster.machines.getLast();
        List<SimMachine> majority = script.othersThan(absent);
        assertThat(run(script, "INCR a")).containsExactly("1");

        absent.takeOffline();
        majority.forEach(each -> new ReplicaProbe(script, each, 0).restart());

        assertThat(run(script, "INCR a")).containsExactly("2");
    }

    @Test
    void onlyAHashOrASetIsAnnouncedAsOne() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        run(script, "INCR a", "MSET b 1 c 1");
        script.cluster.world.runForMillis(1_000);
        assertThat(script.cluster.machines)
                .noneMatch(machine -> StrongScript.core(machine).store().hasTypedRecords());

        assertThat(run(script, "SADD s m")).containsExactly("1");
        restart(script);
        String peer = StrongScript.core(script.cluster.machines.getLast())
                .store()
                .identity()
                .storeIdText();
        assertThat(script.cluster.machines)
                .allMatch(machine -> StrongScript.core(machine).store().hasTypedRecords());
        assertThat(StrongScript.core(LinkScript.first(script)).peers().uses(peer, DataInUse.TYPES))
                .isTrue();
        assertThat(run(script, "SMEMBERS s", "SCAN 0 TYPE set")).containsExactly("[m]", "[0, [s]]");
    }

    @Test
    void aDecisionThatWritesAHashElsewhereEndsDowngradesOfItsHome() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(TwoPhaseScript.FINISH);
        connect(two.home.leader())
                .send(
                        "MULTI",
                        "INCR " + two.home.key(),
                        "HSET " + two.participant.otherKeys(1).getFirst() + " f v",
                        "EXEC");
        two.gate.awaitHeld(TwoPhaseScript.FINISH);
        assertThat(StrongScript.core(two.home.leader()).store().hasTypedRecords())
                .isTrue();
    }

    @Test
    void aRestoreKeepsTypesAndExpiry() throws IOException {
        MemoryArchive archive = new MemoryArchive();
        MoveScript script = start(
                3,
                NodeSetup.DEFAULT.with(BackupScript.target(
                        archive, Duration.ofSeconds(30), Duration.ofDays(1), new BackupEvents() {})));
        String expiry = run(script, "HSET h f v", "SADD s m", "EXPIRE h 99999", "PEXPIRETIME h")
                .getLast();
        script.cluster.world.runForMillis(6_000);

        assertThat(run(restore(archive), "HGETALL h", "PEXPIRETIME h", "SADD s m n"))
                .containsExactly("[f, v]", expiry, "1");
    }

    /** The sample is the archive of the previous test. Every later release must restore it, so never write it again. */
    @Test
    void theSampleArchiveOfFormat2IsRestored() throws IOException {
        assertThat(run(restore(SampleArchive.load("/archive-format-2.zip")), "HGETALL h", "SMEMBERS s", "PERSIST h"))
                .containsExactly("[f, v]", "[m]", "1");
    }

    private static MoveScript restore(MemoryArchive archive) throws IOException {
        RestoreScript restore = new RestoreScript(
                3,
                3,
                NodeSetup.DEFAULT.restoring(new RestoreScript.Source(
                        archive,
                        RestoreScript.plan(archive, RestoreScript.latest()),
                        SimCluster.PARTITIONS,
                        SimClock.START_MILLIS + 3_600_000)));
        restore.finish();
        return restore.script;
    }

    @Test
    void aSecondaryServesReadsOfEveryType() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        assertThat(run(link.east, "HSET h f v", "MSET a 1 b 2")).containsExactly("1", "OK");
        link.deliver();
        assertThat(run(link.west, "HGETALL h", "MGET a b c", "EXISTS a b c"))
                .containsExactly("[f, v]", "[1, 2, nil]", "2");
        assertThat(link.west.cluster.machines)
                .allMatch(machine -> StrongScript.core(machine).store().hasTypedRecords());
        assertThat(run(link.west, "WATCH a c", "MULTI", "GET a", "GET b", "SUNION c d", "EXEC")
                        .getLast())
                .isEqualTo("[1, 2, []]");
        assertThat(run(link.west, "SET a 3", "DEL h", "DEL absent", "EXPIRE absent 1"))
                .allMatch(reply -> reply.startsWith("-READONLY"));
        assertThat(run(link.west, "SELECT 1", "FLUSHDB").getLast()).startsWith("-READONLY");
        assertThat(run(link.west, "INFO replication", "HELLO 2"))
                .allMatch(reply -> reply.matches("(?s).*(role:slave|role, replica).*"));
    }

    @Test
    void aRestartedPrimaryStoresItsFirstHashWhileTheSecondaryIsDown() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        link.runForMillis(3_000);
        link.west.cluster.machines.forEach(SimMachine::takeOffline);
        restart(link.east);

        assertThat(run(link.east, "HSET h f 1")).containsExactly("1");
    }

    @Test
    @Tag("tier2")
    @Tag("link")
    void aLinkRefusesAClusterThatIsOlderThanThePreviousRelease() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        Supplier<LinkStatus> status = () ->
                StrongScript.core(LinkScript.first(link.east)).links().status().orElseThrow();
        PlantedFault.LINK_IS_OLDER.apply(() -> {
            link.runForMillis(3_000);
            assertThat(status.get().getConnection()).isEqualTo(LinkStatus.Connection.REFUSED);
            assertThat(status.get().getMessage()).contains("older than 1.0.0");
            return null;
        });
        link.runForMillis(3_000);
        assertThat(status.get().getConnection()).isEqualTo(LinkStatus.Connection.CONNECTED);
    }
}
