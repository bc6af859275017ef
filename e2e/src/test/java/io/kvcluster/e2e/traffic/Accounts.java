package io.kvcluster.e2e.traffic;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Increment;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Accounts that start without a value, and the transfers that keep their total at 0. */
public final class Accounts {
    public static final List<ByteString> KEYS = IntStream.range(0, 10)
            .mapToObj(i -> ByteString.copyFromUtf8("account-" + i))
            .toList();

    private Accounts() {}

    /** Two different keys. */
    public static List<ByteString> pair(RandomGenerator random) {
        int first = random.nextInt(KEYS.size());
        return List.of(KEYS.get(first), KEYS.get((first + 1 + random.nextInt(KEYS.size() - 1)) % KEYS.size()));
    }

    public static Txn transfer(List<ByteString> pair, long amount) {
        return Txn.builder()
                .increment(pair.getFirst(), Increment.by(-amount))
                .increment(pair.getLast(), Increment.by(amount))
                .build();
    }

    public static Txn audit() {
        Txn.Builder audit = Txn.builder();
        KEYS.forEach(audit::get);
        return audit.build();
    }

    public static long total(TxnOutcome.Applied audit) {
        return audit.results().stream()
                .filter(TxnResult::found)
                .mapToLong(TxnResult::counter)
                .sum();
    }
}
