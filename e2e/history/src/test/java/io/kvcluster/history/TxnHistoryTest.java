package io.kvcluster.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TxnHistoryTest {
    private final TxnHistory history = new TxnHistory();

    private void add(long invoked, long completed, Map<String, Long> reads, long version, String... writes) {
        history.add(new TxnHistory.Txn("t" + history.size(), invoked, completed, reads, Set.of(writes), version));
    }

    private void assertRejectedAs(String anomaly) {
        assertThat(history.violation()).get().asString().startsWith(anomaly);
    }

    @Test
    void aLostUpdateIsRejected() {
        add(0, 9, Map.of("a", 0L), 1, "a");
        add(0, 9, Map.of("a", 0L), 2, "a");
        assertRejectedAs("a dependency cycle");
    }

    @Test
    void writeSkewIsRejected() {
        add(0, 9, Map.of("a", 0L, "b", 0L), 1, "a");
        add(0, 9, Map.of("a", 0L, "b", 0L), 2, "b");
        assertRejectedAs("a dependency cycle");
    }

    @Test
    void aFracturedReadIsRejected() {
        add(0, 9, Map.of(), 1, "a", "b");
        add(0, 9, Map.of("a", 1L, "b", 0L), 0);
        assertRejectedAs("a dependency cycle");
    }

    @Test
    void aStaleReadIsRejected() {
        add(0, 1, Map.of(), 1, "a");
        add(0, 2, Map.of("b", 0L), 0);
        add(3, 4, Map.of("a", 0L), 0);
        assertRejectedAs("a dependency cycle");
    }

    @Test
    void aReadOfAnAbortedWriteIsRejected() {
        add(0, 1, Map.of("a", 7L), 0);
        assertRejectedAs("no transaction wrote");
    }

    @Test
    void concurrentAndUnknownTransactionsMayTakeEitherOrder() {
        add(0, Long.MAX_VALUE, Map.of("a", 0L), 1, "a", "b");
        add(1, 2, Map.of("a", 0L, "b", 0L), 0);
        add(3, 5, Map.of("a", 1L, "b", 1L), 2, "a");
        add(5, 6, Map.of("a", 1L), 0);
        assertThat(history.violation()).isEmpty();
    }
}
