package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica selection and hedging when some links have the round-trip time of a WAN (ADR 37). */
class StretchedClusterTest {
    private static final long MILLIS = 1_000_000;

    /** A few round trips within a region and an fsync. */
    private static final int LOCAL_MILLIS = 25;

    private static final int HEDGE_MILLIS = 10;

    /** Too large to be returned without a value fetch. */
    private static final String LARGE = "x".repeat(20_000);

    private final WatchScript cluster = new WatchScript();

    /** The receivers of read requests, version queries and write-backs. */
    private final List<String> queried = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0,50", "1,50", "2,50", "0,400", "1,400", "2,400"})
    void quorumOperationsDoNotWaitForTheFarReplica(int farIndex, int roundTripMillis) {
        SimMachine far = cluster.replicas.get(farIndex);
        moveAway(List.of(far), roundTripMillis);

        for (SimMachine coordinator : cluster.script.othersThan(far)) {
            assertThat(millisOf(() -> put(coordinator, coordinator.name))).isLessThan(LOCAL_MILLIS);
            assertThat(millisOf(() -> get(coordinator, coordinator.name))).isLessThan(HEDGE_MILLIS);
        }

        cluster.runForMillis(roundTripMillis);
        assertThat(queried).isNotEmpty().doesNotContain(far.name);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 400})
    void noHedgeFiresWhenAllReplicasAreFar(int roundTripMillis) {
        moveAway(cluster.replicas, roundTripMillis);

        for (SimMachine coordinator : cluster.replicas) {
            queried.clear();
            assertThat(millisOf(() -> put(coordinator, coordinator.name)))
                    .isLessThan(2 * roundTripMillis + LOCAL_MILLIS);
            assertThat(millisOf(() -> get(coordinator, coordinator.name))).isLessThan(roundTripMillis + LOCAL_MILLIS);
            cluster.runForMillis(roundTripMillis);
            assertThat(queried).as("one version query and one read").hasSize(2);
        }
    }

    @Test
    void aWriteBackToAFarReplicaIsNotHedged() {
        SimMachine coordinator = cluster.replicas.getFirst();
        cluster.store(cluster.key, cluster.record("new"), List.of(coordinator));
        moveAway(cluster.replicas, 50);

        get(coordinator, "new");

        cluster.runForMillis(100);
        String second = cluster.replicas.get(1).name;
        assertThat(queried).as("one read and one write-back").containsExactly(second, second);
    }

    @Test
    void aValueFetchFromAFarReplicaIsNotHedged() {
        cluster.store(cluster.key, cluster.record(LARGE), cluster.replicas.subList(1, 3));
        moveAway(cluster.replicas, 100);

        get(cluster.replicas.getFirst(), LARGE);

        cluster.runForMillis(200);
        String second = cluster.replicas.get(1).name;
        assertThat(queried).as("one read and one value fetch").containsExactly(second, second);
    }

    @Test
    void aValueIsFetchedFromTheNearestReplicaThatHasIt() {
        SimMachine far = cluster.replicas.get(0);
        SimMachine near = cluster.replicas.get(1);
        cluster.store(cluster.key, cluster.record(LARGE), List.of(far, near));
        moveAway(List.of(far), 50);

        Outcome outcome = cluster.script.read(cluster.replicas.get(2), cluster.key, ConsistencyLevel.ALL);

        assertThat(outcome).isInstanceOf(Outcome.Read.class);
        assertThat(queried).containsExactly(near.name, far.name, near.name);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 400})
    void aSilentNearReplicaIsHedgedAfterTheLocalDelay(int roundTripMillis) {
        SimMachine coordinator = cluster.replicas.get(0);
        SimMachine far = cluster.replicas.get(1);
        SimMachine near = cluster.replicas.get(2);
        cluster.put(cluster.key, "value");
        moveAway(List.of(far), roundTripMillis);
        cluster.slow(near, coordinator, 5_000);

        long millis = millisOf(() -> get(coordinator, "value"));

        assertThat(queried).containsExactly(near.name, far.name);
        assertThat(millis).isBetween((long) roundTripMillis + HEDGE_MILLIS, roundTripMillis + HEDGE_MILLIS + 5L);
    }

    @Test
    void replicasWithinNoiseOfEachOtherKeepTheRingOrder() {
        cluster.put(cluster.key, "value");
        moveAway(List.of(cluster.replicas.get(1)), 4);

        cluster.replicas.forEach(coordinator -> get(coordinator, "value"));

        assertThat(queried)
                .containsExactly(
                        cluster.replicas.get(1).name, cluster.replicas.get(2).name, cluster.replicas.get(0).name);
    }

    @Test
    void aReplicaThatGetsNoRequestsIsUsedAgainOnceItIsNear() {
        SimMachine second = cluster.replicas.get(1);
        cluster.put(cluster.key, "value");
        moveAway(List.of(second), 50);
        get(cluster.replicas.getFirst(), "value");
        assertThat(queried).doesNotContain(second.name);

        moveAway(List.of(second), 0);
        get(cluster.replicas.getFirst(), "value");

        assertThat(queried).containsExactly(second.name);
    }

    @Test
    void raftAndWatchesWorkWithTheDefaultTimeoutsWhenAllReplicasAreFar() {
        moveAway(cluster.replicas, 400);
        SimMachine coordinator = cluster.replicas.getFirst();
        AtomicReference<Outcome> write =
                cluster.script.putAsync(coordinator, cluster.key, "value", ConsistencyLevel.STRONG);
        cluster.script.await("the write completes", () -> write.get() != null);
        assertThat(write.get()).isInstanceOf(Outcome.Applied.class);

        cluster.list(WatchScript.PREFIX).awaitSynced();

        assertThat(electionsWon()).isEqualTo(1);
    }

    @Test
    void aLeaderStaysInOfficeWhileDelaysVaryByMoreThanTheElectionTimeout() {
        SimMachine leader = cluster.electLeader();

        for (int millis : List.of(0, 200, 300, 1_400, 0, 1_400, 0, 0)) {
            setRoundTrip(cluster.replicas, millis);
            cluster.runForMillis(1_000);
        }

        assertThat(electionsWon()).isEqualTo(1);

        cluster.runForMillis(10_000);
        cluster.script.othersThan(leader).forEach(other -> cluster.slow(leader, other, 5_000));
        cluster.runForMillis(1_000);
        assertThat(electionsWon()).as("a later failover has the normal timeout").isEqualTo(2);
    }

    private long electionsWon() {
        return cluster.replicas.stream()
                .mapToLong(each -> StrongScript.core(each).groups().report().electionsWon())
                .sum();
    }

    /** Puts each of the machines into a region of its own, waits for the measurements, and resets {@link #queried}. */
    private void moveAway(List<SimMachine> machines, int roundTripMillis) {
        setRoundTrip(machines, roundTripMillis);
        cluster.runForMillis(2_000);
        queried.clear();
        cluster.script.cluster.network.watch((_, _, to, frame) -> frame.getMessagesList().stream()
                .filter(message -> message.hasReadRequest()
                        || message.hasVersionQuestion()
                        || message.getWriteRequest().getOfRead())
                .forEach(_ -> queried.add(to)));
    }

    private void setRoundTrip(List<SimMachine> machines, int millis) {
        for (SimMachine far : machines) {
            for (SimMachine other : cluster.script.othersThan(far)) {
                cluster.script.cluster.network.roundTrip(far.name, other.name, millis * MILLIS);
            }
        }
        cluster.script.cluster.network.window(1_024);
    }

    private void put(SimMachine coordinator, String value) {
        cluster.put(coordinator, cluster.key, value, ConsistencyLevel.QUORUM);
    }

    private void get(SimMachine coordinator, String expected) {
        assertThat(cluster.script.get(coordinator, cluster.key, ConsistencyLevel.QUORUM))
                .containsExactly(expected);
    }

    private long millisOf(Runnable operation) {
        long start = cluster.script.cluster.world.nanos();
        operation.run();
        return (cluster.script.cluster.world.nanos() - start) / MILLIS;
    }
}
