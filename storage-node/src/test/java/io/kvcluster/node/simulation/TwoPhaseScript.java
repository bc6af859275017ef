package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.simulation.MessageGate.Sent;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.ring.Partitioner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Two accounts with 10 each, in partitions without a common replica. Scripts stop a transfer at any of its steps. */
final class TwoPhaseScript {
    static final String TOTAL = "the total";
    static final String SLOTS = "the slots in use";
    static final Predicate<Sent> LOCK = sent -> sent.message().getTxnStep().hasLock();
    static final Predicate<Sent> LOCKED =
            sent -> sent.message().getTxnStepResponse().getTimestamp() != 0;
    static final Predicate<Sent> FINISH =
            sent -> sent.message().getTxnStep().getFinish().getVersion() != 0;
    static final Predicate<Sent> RESERVED =
            sent -> sent.message().getTxnStepResponse().getStatus() == TxnStepResult.Status.RESERVED;
    static final Predicate<Sent> STEP = sent -> sent.message().hasTxnStep();
    private static final long MILLIS = 1_000_000;

    /** One account and its partition. */
    record Side(MoveScript script, int partition, Key key) {
        SimMachine leader() {
            return script.leader(partition);
        }

        List<SimMachine> replicas() {
            return script.machines(script.ring().replicas(partition));
        }

        List<SimMachine> followers() {
            SimMachine leader = leader();
            return replicas().stream()
                    .filter(machine -> !machine.equals(leader))
                    .toList();
        }

        ReplicaProbe probe() {
            return new ReplicaProbe(script, leader(), partition);
        }

        /** The messages that replicate entries. */
        Predicate<Sent> entries() {
            return sent -> sent.isRaft(partition, message -> message.getAppend().getEntriesCount() > 0);
        }

        /** Holding these leaves the current leader as the only possible one. */
        Predicate<Sent> otherCandidates() {
            String leader = leader().name;
            return sent -> !sent.from().equals(leader)
                    && sent.isRaft(partition, message -> message.hasPreVote() || message.hasVote());
        }

        /** Stops the leader, and returns it when another replica leads. */
        SimMachine replaceLeader() {
            SimMachine old = leader();
            old.takeOffline();
            leader();
            return old;
        }

        long balance() {
            return Long.parseLong(
                    script.get(leader(), key, ConsistencyLevel.STRONG).getFirst());
        }

        List<Key> otherKeys(int count) {
            return IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> Key.of("other-" + i))
                    .filter(other -> script.ring().partitionOf(other.bytes()) == partition)
                    .limit(count)
                    .toList();
        }
    }

    final MoveScript script;
    final MessageGate gate;

    /** Its partition is the lower one. */
    final Side home;

    final Side participant;

    TwoPhaseScript() {
        this(new MoveScript(7, 3, 2, 2, NodeSetup.DEFAULT));
    }

    /** If all partitions have a common replica, the two only have different leaders. */
    TwoPhaseScript(MoveScript script) {
        this.script = script;
        script.awaitSettled();
        script.electLeaders();
        gate = new MessageGate(script);
        List<Side> sides = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(p -> new Side(script, p, script.keyOf(p)))
                .toList();
        List<Side> pair = sides.stream()
                .flatMap(low -> sides.stream().skip(low.partition() + 1L).map(high -> List.of(low, high)))
                .filter(both -> script.cluster.machines.size() < 6
                        ? !both.getFirst().leader().equals(both.getLast().leader())
                        : Collections.disjoint(
                                both.getFirst().replicas(), both.getLast().replicas()))
                .findFirst()
                .orElseThrow();
        home = pair.getFirst();
        participant = pair.getLast();
        pair.forEach(
                side -> StrongScript.applied(script.put(side.leader(), side.key(), "10", ConsistencyLevel.STRONG)));
        runForMillis(500);
    }

    static Transaction.Operation add(Key key, long amount) {
        return new Transaction.Increment(key, amount, Long.MIN_VALUE, Long.MAX_VALUE, 0);
    }

    static Transaction.Operation put(Key key, String value) {
        return new Transaction.Put(key, value.getBytes(UTF_8), 0, false);
    }

    static Transaction txn(Transaction.Operation... operations) {
        return new Transaction(List.of(), List.of(operations));
    }

    /** Adds a caller's key whose claim is in the home, so that the request needs no further partition. */
    static Transaction keyed(Transaction txn) {
        int home = Partitioner.partition(txn.key().bytes(), SimCluster.PARTITIONS);
        return txn.with(new Transaction.Idempotency(keyClaimedIn(home), 0, ""));
    }

    static String keyClaimedIn(int partition) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "request-" + i)
                .filter(key -> Partitioner.partition(key.getBytes(UTF_8), SimCluster.PARTITIONS) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** Moves 1 from the home to the participant. */
    Transaction transfer() {
        return txn(add(home.key(), -1), add(participant.key(), 1));
    }

    /** A transfer that also has a key in every other partition. */
    Transaction inAllPartitions() {
        List<Transaction.Operation> operations = new ArrayList<>(transfer().operations());
        IntStream.range(0, SimCluster.PARTITIONS).forEach(partition -> operations.add(add(script.keyOf(partition), 0)));
        return new Transaction(List.of(), operations);
    }

    static Command command(SimMachine machine, Transaction txn, long timeoutMillis) {
        return new Command.Txn(
                        txn,
                        RequestContexts.of(ConsistencyLevel.STRONG, machine.clock.nanos() + timeoutMillis * MILLIS))
                .forwardingToLeader();
    }

    /** Submits it to the home's leader. The reference is set when it ends. */
    AtomicReference<Outcome> submit(Transaction txn, long timeoutMillis) {
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        home.leader().submit(command(home.leader(), txn, timeoutMillis), outcome::set);
        return outcome;
    }

    AtomicReference<Outcome> submit(Transaction txn) {
        return submit(txn, 20_000);
    }

    Outcome await(AtomicReference<Outcome> outcome) {
        script.await("the request ends", () -> outcome.get() != null);
        return outcome.get();
    }

    Outcome run(Transaction txn) {
        return await(submit(txn));
    }

    /** Returns when the decision is committed. The participant keeps its lock until the gate opens. */
    AtomicReference<Outcome> commitWithoutFinish(Transaction txn) {
        gate.hold(FINISH);
        AtomicReference<Outcome> outcome = submit(txn);
        gate.awaitHeld(FINISH);
        return outcome;
    }

    /** Sends a step as a peer does. */
    TxnStepResult.Status send(SimMachine from, SimMachine to, Side side, TxnStep step) {
        AtomicReference<TxnStepResult.Status> status = new AtomicReference<>();
        NodeCore core = StrongScript.core(from);
        Loop loop = core.replicas().getFirst().repair().loop();
        PeerMessage.Builder message = PeerMessage.newBuilder()
                .setEpoch(script.ring().epoch())
                .setPartition(side.partition())
                .setTxnStep(step);
        String store = StrongScript.core(to).store().identity().storeIdText();
        loop.post(() -> core.peers()
                .sendRequest(store, message, loop, from.clock.nanos() + 5_000 * MILLIS, new PeerResponseListener() {
                    @Override
                    public void onResponse(PeerMessage response) {
                        status.set(response.getTxnStepResponse().getStatus());
                    }

                    @Override
                    public void onFailure(PeerFailure why) {
                        throw new AssertionError(why);
                    }
                }));
        script.await("the step has a result", () -> status.get() != null);
        return status.get();
    }

    /** Repeats a message of the home. */
    void repeat(PeerMessage message) {
        assertThat(send(home.leader(), participant.leader(), participant, message.getTxnStep()))
                .isEqualTo(TxnStepResult.Status.DONE);
    }

    void assertParticipantKeyIsUnreadable() {
        assertThat(script.read(participant.leader(), participant.key(), ConsistencyLevel.STRONG))
                .as(OUTCOME)
                .isInstanceOf(Outcome.NotApplied.class);
    }

    /** Ends all faults, asserts that the accounts are whole and usable, and returns how many transfers took effect. */
    long recover() {
        gate.hold(_ -> false);
        script.heal();
        script.cluster.machines.stream().filter(SimMachine::isOffline).forEach(SimMachine::bringOnline);
        runForMillis(5_000);
        assertThat(new Replicas(script.cluster).occupiedSlot()).as(SLOTS).isEmpty();
        long moved = participant.balance() - 10;
        assertThat(home.balance() + participant.balance()).as(TOTAL).isEqualTo(20);
        TxnRulesTest.committed(run(transfer()));
        return moved;
    }

    void runForMillis(int millis) {
        script.cluster.world.runForMillis(millis);
    }
}
