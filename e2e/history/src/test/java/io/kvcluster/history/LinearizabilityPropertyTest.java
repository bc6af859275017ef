package io.kvcluster.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class LinearizabilityPropertyTest {
    private final Linearizability linearizability = new Linearizability();

    @Property(tries = 4000)
    void agreesWithReferenceCheckerOnRandomOperations(Inputs inputs) {
        int size = inputs.intBetween(1, 8);
        assertAgreesWithReferenceChecker(randomOperations(inputs.random(), size));
    }

    @Property(tries = 4000)
    void agreesWithReferenceCheckerOnAtomicTrafficWithOneAlteredRead(long seed) {
        Random random = new Random(seed);
        List<Operation> operations = new RegisterTraffic(random).onOneKey("k", 3, 1 + random.nextInt(4), 0.2, 0.3);
        assertAgreesWithReferenceChecker(withOneReadAltered(operations, random));
    }

    @Property(tries = 500)
    void acceptsAtomicTraffic(long seed) {
        Random random = new Random(seed);
        List<Operation> operations = new RegisterTraffic(random).onOneKey("k", 8, 40, 0.05, 0.2);
        assertThat(linearizability.check(new History(operations))).isInstanceOf(Verdict.Holds.class);
    }

    @Property(tries = 1000)
    void explanationsAreThemselvesNotLinearizableAndSmall(long seed) {
        Random random = new Random(seed);
        List<Operation> operations = withOneReadAltered(
                new RegisterTraffic(random).onOneKey("k", 3, 1 + random.nextInt(4), 0.2, 0.3), random);
        if (linearizability.check(new History(operations)) instanceof Verdict.Violated(List<Violation> violations)) {
            Violation violation = violations.getFirst();
            if (violation.anomaly() != Anomaly.VALUE_FROM_NOWHERE) {
                assertThat(NaiveRegister.isLinearizable(violation.operations()))
                        .as(violation.toString())
                        .isFalse();
            }
        }
    }

    /** The histories include compare-and-set operations. Most of them are not linearizable. */
    @Property(tries = 4000)
    void compareAndSetCheckAcceptsEveryLinearizableHistory(Inputs inputs) {
        int size = inputs.intBetween(2, 8);
        Random random = inputs.random();
        List<Operation> operations = randomOperations(random, size).stream()
                .map(operation -> random.nextBoolean() ? asCompareAndSet(operation, random, size) : operation)
                .toList();
        boolean right = NaiveRegister.isLinearizable(operations);
        boolean accepted = new CompareAndSet().check(new History(operations)).holds();
        assertThat(accepted || !right).as(operations.toString()).isTrue();
    }

    private static Operation asCompareAndSet(Operation operation, Random random, int size) {
        return operation.action() instanceof Action.Put(String value, String _)
                ? new Operation(
                        operation.id(),
                        operation.client(),
                        operation.key(),
                        Action.compareAndSet("v" + (1 + random.nextInt(size)), value),
                        operation.outcome(),
                        operation.invokedNanos(),
                        operation.completedNanos())
                : operation;
    }

    private void assertAgreesWithReferenceChecker(List<Operation> operations) {
        boolean expected = NaiveRegister.isLinearizable(operations);
        assertThat(linearizability.check(new History(operations)).holds())
                .as(operations.toString())
                .isEqualTo(expected);
    }

    private static List<Operation> randomOperations(Random random, int size) {
        List<Operation> operations = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            long from = random.nextInt(30);
            long to = from + random.nextInt(15);
            int kind = random.nextInt(10);
            Action action = kind < 4 ? Action.get() : kind < 8 ? Action.put("v" + i) : Action.delete();
            operations.add(new Operation(i, "c" + i, "k", action, randomOutcome(action, random, size), from, to));
        }
        return operations;
    }

    private static Outcome randomOutcome(Action action, Random random, int size) {
        int kind = random.nextInt(10);
        if (kind == 0) {
            return Outcome.notApplied("OVERLOADED");
        }
        if (kind <= 2) {
            return Outcome.unknown("TIMEOUT");
        }
        if (action instanceof Action.Get) {
            return random.nextInt(4) == 0 ? Outcome.absent() : Outcome.found("v" + (1 + random.nextInt(size)));
        }
        return Outcome.applied();
    }

    private static List<Operation> withOneReadAltered(List<Operation> operations, Random random) {
        List<Operation> changed = new ArrayList<>(operations);
        List<Integer> reads = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i).isSuccessfulRead()) {
                reads.add(i);
            }
            if (operations.get(i).action() instanceof Action.Put(String value, String _)) {
                values.add(value);
            }
        }
        if (reads.isEmpty() || values.isEmpty()) {
            return changed;
        }
        int victim = reads.get(random.nextInt(reads.size()));
        Outcome outcome =
                random.nextInt(3) == 0 ? Outcome.absent() : Outcome.found(values.get(random.nextInt(values.size())));
        changed.set(victim, RegisterTraffic.withOutcome(operations.get(victim), outcome));
        return changed;
    }
}
