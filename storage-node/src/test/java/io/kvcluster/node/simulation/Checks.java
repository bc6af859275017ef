package io.kvcluster.node.simulation;

import io.kvcluster.history.History;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.Linearizability;
import io.kvcluster.history.NoInventedValues;
import io.kvcluster.history.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Validates the client history against the guarantees of each consistency level, and reports the first violation. */
final class Checks {
    private static final HistoryChecker REGISTERS = new HistoryChecker(new NoInventedValues(), new Linearizability());
    private static final HistoryChecker VALUES = new HistoryChecker(new NoInventedValues());

    private final List<SimOperation> operations;
    private final Set<String> damaged;
    private final long clockSlackNanos;

    /**
     * @param damaged machines that lost data; writes acknowledged by such a machine alone may be gone
     * @param clockSlackNanos maximum difference between HLC timestamps and virtual time
     */
    Checks(List<SimOperation> operations, Set<String> damaged, long clockSlackNanos) {
        this.operations = operations;
        this.damaged = damaged;
        this.clockSlackNanos = clockSlackNanos;
    }

    Optional<String> violation() {
        Map<String, List<SimOperation>> byKey = new LinkedHashMap<>();
        for (SimOperation operation : operations) {
            byKey.computeIfAbsent(operation.key, _ -> new ArrayList<>()).add(operation);
        }
        return byKey.entrySet().stream()
                .flatMap(each -> Stream.concat(
                                Stream.of(new VersionsCheck()), checksOf(KeyKind.of(each.getKey())).stream())
                        .map(check -> check.violation(each.getValue()))
                        .flatMap(Optional::stream))
                .findFirst();
    }

    /** The one check that remains where acknowledged writes may be lost: no read returns a value that no client wrote. */
    static Optional<String> inventedValue(List<SimOperation> operations) {
        return operations.isEmpty() ? Optional.empty() : historyCheck(VALUES).violation(operations);
    }

    private List<KeyCheck> checksOf(KeyKind kind) {
        return switch (kind) {
            case REGISTER -> List.of(historyCheck(REGISTERS));
            case STRONG, RAFT ->
                List.of(
                        operations -> historyCheck(REGISTERS).violation(CompareAndSetCheck.withReads(operations)),
                        new CompareAndSetCheck());
            case EXPIRING -> List.of(historyCheck(VALUES), new ExpiryCheck(clockSlackNanos));
            case EVENTUAL -> List.of(historyCheck(VALUES), new VersionOrderCheck(damaged.isEmpty()));
            case ANY ->
                List.of(historyCheck(VALUES), new VersionOrderCheck(damaged.isEmpty()), new OneDiskCheck(damaged));
            case MIXED -> List.of(historyCheck(VALUES));
            case SIBLINGS -> List.of(new SiblingsCheck());
            case SET -> List.of(new SetCheck());
        };
    }

    private static KeyCheck historyCheck(HistoryChecker judge) {
        return operations -> {
            HistoryChecker.CheckResults judgement = judge.check(new History(
                    operations.stream().map(SimOperation::forHistory).toList()));
            return judgement.passed()
                    ? Optional.empty()
                    : judgement.verdicts().values().stream()
                            .filter(verdict -> !verdict.holds())
                            .map(Verdict::toString)
                            .findFirst();
        };
    }
}
