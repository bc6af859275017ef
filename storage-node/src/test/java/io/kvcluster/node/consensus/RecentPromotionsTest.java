package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.raft.Term;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentPromotionsTest {
    private static final int LIMIT_BYTES = 4_096;
    private static final Term TERM = new Term(1, 1);
    private static final Key KEY = Key.of("key");
    private static final Outcome.Promotion FOUND = new Outcome.Promotion(7, 9);

    private long nanos;
    private final MemoryAccount account = TestMemory.account();
    private final RecentPromotions recent = new RecentPromotions(LIMIT_BYTES, account, new Clock() {
        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long nanos() {
            return nanos;
        }
    });

    @Test
    void aPromotionIsKnownOnlyInItsTerm() {
        recent.add(KEY, TERM, FOUND);

        assertThat(recent.find(KEY, TERM)).isEqualTo(FOUND);
        assertThat(recent.find(KEY, new Term(1, 3))).isNull();
    }

    @Test
    void theOldestPromotionsAreEvictedAtTheMemoryLimit() {
        for (int i = 0; i < 100; i++) {
            recent.add(Key.of("key-" + i), TERM, FOUND);
        }

        assertThat(account.used()).isBetween(LIMIT_BYTES / 2L, (long) LIMIT_BYTES);
        assertThat(recent.find(Key.of("key-0"), TERM)).isNull();
        assertThat(recent.find(Key.of("key-99"), TERM)).isEqualTo(FOUND);
    }

    @Test
    void anExpiredPromotionReturnsItsMemory() {
        recent.add(KEY, TERM, FOUND);
        recent.add(KEY, TERM, FOUND);
        nanos += Duration.ofSeconds(9).toNanos();
        recent.evict();
        assertThat(recent.find(KEY, TERM)).isEqualTo(FOUND);

        nanos += Duration.ofSeconds(1).toNanos();
        recent.evict();

        assertThat(recent.find(KEY, TERM)).isNull();
        assertThat(account.used()).isZero();
    }
}
