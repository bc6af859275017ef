package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads the keys with a prefix together with their values. A node of an earlier release returns only the keys. */
final class PrefixReads {
    private static final int PAGE_KEYS = 1000;
    private static final int PAGE_BYTES = 1 << 20;
    /** Limits how far the separate reads can exceed {@link #PAGE_BYTES}. */
    private static final int MAX_CONCURRENT_READS = 16;

    private final KvClient client;
    private final LongSupplier nanoTime;
    private final int concurrentReads;

    PrefixReads(KvClient client, LongSupplier nanoTime, int maxInFlight) {
        this.client = client;
        this.nanoTime = nanoTime;
        this.concurrentReads = Math.min(MAX_CONCURRENT_READS, maxInFlight);
    }

    Answer<ValuePage> page(ByteString prefix, ByteString after, int most, Duration timeout) {
        RequestOptions.checkTimeout(timeout);
        long startNanos = nanoTime.getAsLong();
        FindKeysRequest request = FindKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit(most)
                .setValues(true)
                .build();
        return switch (client.findKeys(request, timeout)) {
            case Answer.Failed<FindKeysResponse>(String reason, String message) -> new Answer.Failed<>(reason, message);
            case Answer.Got<FindKeysResponse>(FindKeysResponse found) ->
                found.getIncludesValues() ? new Answer.Got<>(page(found)) : readSeparately(found, startNanos, timeout);
        };
    }

    private static ValuePage page(FindKeysResponse found) {
        List<KeyValue> items = found.getItemsList().stream()
                .map(item -> new KeyValue(item.getKey(), Reading.of(item.getValue())))
                .toList();
        return new ValuePage(items, found.getNext());
    }

    /** Ends the page early if it is full or half of the time is used, so that every call makes progress. */
    private Answer<ValuePage> readSeparately(FindKeysResponse found, long startNanos, Duration timeout) {
        List<ByteString> keys = found.getKeysList();
        List<KeyValue> items = new ArrayList<>();
        long bytes = 0;
        for (int from = 0; from < keys.size(); from += concurrentReads) {
            Duration left = timeout.minusNanos(nanoTime.getAsLong() - startNanos);
            if (from > 0 && (bytes >= PAGE_BYTES || left.compareTo(timeout.dividedBy(2)) < 0)) {
                return new Answer.Got<>(new ValuePage(items, keys.get(from - 1)));
            }
            RequestOptions quorum =
                    RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofMillis(Math.max(1, left.toMillis())));
            List<ByteString> batch = keys.subList(from, Math.min(keys.size(), from + concurrentReads));
            List<CompletableFuture<Reading>> reads =
                    batch.stream().map(key -> client.readAsync(key, quorum)).toList();
            for (int i = 0; i < batch.size(); i++) {
                Reading reading = KvClient.awaitReading(reads.get(i));
                switch (reading.outcome()) {
                    case GetOutcome.Found value -> {
                        items.add(new KeyValue(batch.get(i), reading));
                        bytes += size(value);
                    }
                    case GetOutcome.NotFound unused -> {} // Deleted or expired since the listing.
                    case GetOutcome.Failed failed -> {
                        return new Answer.Failed<>(failed.reason(), failed.message());
                    }
                }
            }
        }
        return new Answer.Got<>(new ValuePage(items, found.getNext()));
    }

    private static long size(GetOutcome.Found found) {
        return found.value().size()
                + found.siblings().stream()
                        .mapToLong(sibling -> sibling.value().size())
                        .sum();
    }

    Stream<KeyValue> stream(ByteString prefix, Duration timeout) {
        RequestOptions.checkTimeout(timeout);
        return StreamSupport.stream(new Pages(prefix, timeout), false);
    }

    /** Reads a page only when the previous one is consumed. */
    private final class Pages extends Spliterators.AbstractSpliterator<KeyValue> {
        private final ByteString prefix;
        private final Duration timeout;
        private final Queue<KeyValue> items = new ArrayDeque<>();
        private ByteString after = ByteString.EMPTY;
        private boolean last;

        Pages(ByteString prefix, Duration timeout) {
            super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
            this.prefix = prefix;
            this.timeout = timeout;
        }

        @Override
        public boolean tryAdvance(Consumer<? super KeyValue> action) {
            while (items.isEmpty() && !last) {
                switch (page(prefix, after, PAGE_KEYS, timeout)) {
                    case Answer.Failed<ValuePage>(String reason, String message) ->
                        throw new PrefixReadException(reason, message);
                    case Answer.Got<ValuePage>(ValuePage page) -> {
                        items.addAll(page.items());
                        after = page.next();
                        last = page.last();
                    }
                }
            }
            if (items.isEmpty()) {
                return false;
            }
            action.accept(items.remove());
            return true;
        }
    }
}
