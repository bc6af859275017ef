package io.kvcluster.node.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Accounts that start without a value, and transactions that keep their total at 0. */
final class Transfers {
    static final List<Key> ACCOUNTS =
            IntStream.range(0, 6).mapToObj(i -> Key.of("account-" + i)).toList();

    private Transfers() {}

    /** From one account to one, two or all others. It fails if the first would fall below -20. */
    static Transaction random(RandomGenerator random) {
        List<Key> keys = new ArrayList<>(ACCOUNTS);
        Collections.shuffle(keys, random);
        int receivers = random.nextInt(4) == 0 ? keys.size() - 1 : 1 + random.nextInt(2);
        long amount = 1 + random.nextInt(9);
        List<Transaction.Operation> operations = new ArrayList<>();
        keys.subList(1, 1 + receivers)
                .forEach(key ->
                        operations.add(new Transaction.Increment(key, amount, Long.MIN_VALUE, Long.MAX_VALUE, 0)));
        operations.add(new Transaction.Increment(keys.getFirst(), -amount * receivers, -20, Long.MAX_VALUE, 0));
        return new Transaction(List.of(), operations);
    }

    static Transaction audit() {
        return new Transaction(
                List.of(),
                ACCOUNTS.stream()
                        .<Transaction.Operation>map(Transaction.Get::new)
                        .toList());
    }

    static long total(Outcome.Committed audit) {
        return audit.results().stream()
                .mapToLong(result -> balance(result.value()))
                .sum();
    }

    /** The balances that a restore of these points imports. */
    static Map<Key, Long> restored(
            Archive archive, String clusterId, Collection<RecoveryPoint> points, List<Key> accounts)
            throws IOException {
        Map<Key, Sibling> newest = new TreeMap<>();
        PlanWalk.records(archive, RestorePlan.of(archive, clusterId, points).parts())
                .finish(new PlanWalk.Visitor() {
                    @Override
                    public void onRecord(RecordImporter.Item item) {
                        if (InternalKeys.includes(item.key())) {
                            throw new AssertionError("the archive has the internal record " + item.key());
                        }
                        if (accounts.contains(item.key())) {
                            newest.merge(
                                    item.key(),
                                    item.record().siblings().getFirst(),
                                    BinaryOperator.maxBy(Comparator.comparing(Sibling::dot)));
                        }
                    }
                });
        return Maps.transformValues(newest, sibling -> balance(sibling.value()));
    }

    static long total(Map<Key, Long> balances) {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }

    static long balance(byte[] value) {
        return value.length == 0 ? 0 : Long.parseLong(new String(value, UTF_8));
    }
}
