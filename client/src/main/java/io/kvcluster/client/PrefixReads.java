package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads the keys with a prefix together with their values. */
final class PrefixReads {
    private static final int PAGE_KEYS = 1000;
    private final KvClient client;

    PrefixReads(KvClient client) {
        this.client = client;
    }

    Answer<ValuePage> page(ByteString prefix, ByteString after, int most, Duration timeout) {
        RequestOptions.checkTimeout(timeout);
        FindKeysRequest request = FindKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit(most)
                .setValues(true)
                .build();
        return switch (client.findKeys(request, timeout)) {
            case Answer.Failed<FindKeysResponse>(String reason, String message) -> new Answer.Failed<>(reason, message);
            case Answer.Got<FindKeysResponse>(FindKeysResponse found) -> new Answer.Got<>(page(found));
        };
    }

    private static ValuePage page(FindKeysResponse found) {
        List<KeyValue> items = found.getItemsList().stream()
                .map(item -> new KeyValue(item.getKey(), Reading.of(item.getValue())))
                .toList();
        return new ValuePage(items, found.getNext());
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
