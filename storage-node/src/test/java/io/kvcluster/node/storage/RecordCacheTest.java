package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.storage.log.Location;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordCacheTest {
    private static final int RECORD = 900;
    /** Eight slabs of 2,000 bytes, each with space for two records. */
    private static final int BYTES = 16_000;

    private final RecordCache cache =
            new RecordCache(BYTES, TestMemory.account().newLease());

    private static Location at(int offset) {
        return new Location(1, offset, RECORD);
    }

    private void fill(int from, int to) {
        for (int i = from; i < to; i++) {
            cache.put(at(i), new byte[RECORD]);
        }
    }

    @Test
    void evictsUnreadRecordsFirstAndStaysWithinLimit() {
        fill(0, 16);
        assertThat(cache.getIfPresent(at(0))).isNotNull();
        fill(16, 17);
        assertThat(cache.getIfPresent(at(0))).as("recently read").isNotNull();
        assertThat(cache.getIfPresent(at(1))).as("never read, so evicted").isNull();
        assertThat(cache.getIfPresent(at(2))).as("not yet reached by eviction").isNotNull();
        assertThat(cache.bytes()).isLessThanOrEqualTo(BYTES);
    }

    @Test
    void readRecordSurvivesOnlyOneEviction() {
        fill(0, 16);
        assertThat(cache.getIfPresent(at(0))).isNotNull();
        fill(16, 48);
        assertThat(cache.getIfPresent(at(0))).isNull();
    }

    @Test
    void replacementOfReadRecordSurvivesEviction() {
        fill(0, 1);
        assertThat(cache.getIfPresent(at(0))).isNotNull();
        cache.replace(at(0), at(1), new byte[RECORD]);
        assertThat(cache.getIfPresent(at(0))).isNull();
        fill(2, 18);
        assertThat(cache.getIfPresent(at(1))).isNotNull();
        assertThat(cache.getIfPresent(at(2))).isNull();
    }

    @Test
    void invalidatedOrReplacedRecordFreesItsBytes() {
        cache.put(at(1), new byte[RECORD]);
        cache.put(at(1), new byte[10]);
        cache.invalidate(at(2));
        cache.invalidate(at(1));
        assertThat(cache.bytes()).isZero();
        assertThat(cache.getIfPresent(at(1))).isNull();
    }

    @Test
    void doesNotCacheRecordLargerThanSlab() {
        cache.put(at(1), new byte[BYTES / 8]);
        assertThat(cache.getIfPresent(at(1))).isNull();
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void tinyCacheStaysWithinLimit() {
        for (int bytes = 0; bytes < 200; bytes += 8) {
            RecordCache small = new RecordCache(bytes, TestMemory.account().newLease());
            small.put(at(1), new byte[0]);
            small.put(at(2), new byte[100]);
            assertThat(small.bytes()).isLessThanOrEqualTo(bytes);
        }
    }

    /**
     * A hit returns the last record put at that location, and the cache stays within its size limit after every step.
     */
    @Test
    void returnsLastPutRecordOrMisses() {
        SplittableRandom random = new SplittableRandom(5);
        Map<Location, byte[]> put = new HashMap<>();
        int hits = 0;
        for (int step = 0; step < 50_000; step++) {
            Location at = at(1 + random.nextInt(60));
            int choice = random.nextInt(10);
            if (choice < 3) {
                byte[] record = record(random);
                cache.put(at, record);
                put.put(at, record);
            } else if (choice < 4) {
                Location to = at(1 + random.nextInt(60));
                byte[] record = record(random);
                cache.replace(at, to, record);
                put.remove(at);
                put.put(to, record);
            } else if (choice < 5) {
                cache.invalidate(at);
                put.remove(at);
            } else {
                byte[] found = cache.getIfPresent(at);
                if (found != null) {
                    hits++;
                    assertThat(found).isEqualTo(put.get(at));
                }
            }
            assertThat(cache.bytes()).isBetween(0L, (long) BYTES);
        }
        assertThat(hits).isGreaterThan(5_000);
        put.keySet().forEach(cache::invalidate);
        assertThat(cache.bytes()).isZero();
    }

    private static byte[] record(SplittableRandom random) {
        byte[] record = new byte[random.nextInt(1_200)];
        Arrays.fill(record, (byte) random.nextInt());
        return record;
    }

    @Test
    void aLowerLimitFreesSlabsAndTheCacheGrowsAgainLater() {
        MemoryAccount account = TestMemory.account();
        RecordCache elastic = new RecordCache(8 << 20, account.newLease());
        List<Location> locations = IntStream.rangeClosed(1, 8_000)
                .mapToObj(i -> new Location(1, 1_024 * i, 1_024))
                .toList();
        Function<Location, byte[]> recordAt =
                at -> ByteBuffer.allocate(1_000).putInt(at.offset()).array();
        for (long limit : new long[] {8 << 20, 2 << 20, 0, 8 << 20}) {
            elastic.setLimit(limit);
            assertThat(account.used()).isLessThanOrEqualTo(limit + (64 << 10));
            for (Location at : locations) {
                assertThat(elastic.getIfPresent(at)).isIn(null, recordAt.apply(at));
            }

            locations.forEach(at -> elastic.put(at, recordAt.apply(at)));

            assertThat(elastic.bytes()).isBetween(limit / 3, limit);
        }
    }
}
