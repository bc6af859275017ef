package io.kvcluster.node.storage.log;

import java.util.List;
import java.util.stream.LongStream;

/**
 * A snapshot of the log's statistics, at most a second old while the log is busy.
 *
 * @param fsyncNanos fsync durations
 * @param batchEntries entries per commit batch
 * @param segments number of segments, including the active one
 * @param appendedBytes bytes appended since startup, including headers and padding
 */
public record LogReport(
        Distribution fsyncNanos,
        Distribution batchEntries,
        int segments,
        long appendedBytes,
        long logBytes,
        boolean diskFull,
        long diskFreeBytes,
        long diskTotalBytes) {

    /**
     * A histogram.
     *
     * @param bounds inclusive upper bounds of the buckets, ascending
     * @param counts non-cumulative count per bucket, followed by the count of values above the last bound
     */
    public record Distribution(List<Long> bounds, List<Long> counts, long sum) {
        public Distribution {
            bounds = List.copyOf(bounds);
            counts = List.copyOf(counts);
        }

        public long count() {
            return counts.stream().mapToLong(Long::longValue).sum();
        }

        /** The mutable histogram. Not thread-safe. */
        static final class Counter {
            private final long[] bounds;
            private final long[] counts;
            private long sum;

            private Counter(long... bounds) {
                this.bounds = bounds;
                this.counts = new long[bounds.length + 1];
            }

            /** Creates a histogram whose bounds start at {@code first} and double. */
            static Counter doubling(long first, int bounds) {
                return new Counter(LongStream.iterate(first, bound -> bound * 2)
                        .limit(bounds)
                        .toArray());
            }

            void add(long value) {
                int at = 0;
                while (at < bounds.length && value > bounds[at]) {
                    at++;
                }
                counts[at]++;
                sum += value;
            }

            Distribution publish() {
                return new Distribution(
                        LongStream.of(bounds).boxed().toList(),
                        LongStream.of(counts).boxed().toList(),
                        sum);
            }
        }
    }
}
