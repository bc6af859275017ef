package io.kvcluster.client.bulk;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KeyValue;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.PrefixReadException;
import io.kvcluster.client.Reading;
import io.kvcluster.client.RequestOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keys of two clusters at quorum. It merges their ordered listings one page at a time, and reads the keys
 * that differ again until they agree or the time limit has passed, because writes in transit and expiries cause brief
 * differences. Memory is bounded by two pages and {@link #MAX_DIFFERENCES} keys in each of two lists.
 */
public final class ClusterComparison {
    /** The comparison stops after this many differences. */
    public static final int MAX_DIFFERENCES = 10_000;

    private static final int READS_IN_FLIGHT = 64;
    private static final Duration RECHECK_PAUSE = Duration.ofMillis(500);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final Side first;
    private final Side second;
    private final RequestOptions quorum;
    private final Duration limit;
    private final AtomicLong compared = new AtomicLong();
    private final List<Difference> differences = new ArrayList<>();
    private long changing;

    /** @param name identifies the cluster in error messages */
    public record Side(String name, KvClient client) {}

    /** One value of a key. */
    public record Value(long version, long checksum, Optional<Instant> expiresAt) {}

    /**
     * @param first the values in the first cluster, newest first; empty if the key has none
     * @param failure why the latest recheck failed, or empty; the values are then those of an earlier read
     */
    public record Difference(ByteString key, List<Value> first, List<Value> second, String failure) {}

    /**
     * @param changing the keys that differed, but then changed in both clusters, so that neither is known to be behind
     * @param complete false if the comparison stopped at {@link #MAX_DIFFERENCES}
     */
    public record Result(long compared, long changing, List<Difference> differences, boolean complete) {}

    private record Suspect(Difference original, Difference latest) {}

    private record Read(List<Value> values, String failure) {}

    /**
     * @param timeout the time limit for each request
     * @param limit how long a key may differ before it is reported
     */
    public ClusterComparison(Side first, Side second, Duration timeout, Duration limit) {
        this.first = first;
        this.second = second;
        this.quorum = RequestOptions.DEFAULT.at(Level.QUORUM).within(timeout);
        this.limit = limit;
    }

    /** Returns the number of keys so far. Thread-safe. */
    public long compared() {
        return compared.get();
    }

    /** @throws IOException if a cluster cannot list its keys */
    public Result run() throws IOException, InterruptedException {
        Listing left = new Listing(first);
        Listing right = new Listing(second);
        List<Suspect> suspects = new ArrayList<>();
        Optional<ByteString> next = nextKey(left, right);
        while (next.isPresent() && differences.size() < MAX_DIFFERENCES) {
            ByteString key = next.get();
            Difference pair = new Difference(key, left.take(key), right.take(key), "");
            compared.incrementAndGet();
            if (!pair.first().equals(pair.second())) {
                suspects.add(new Suspect(pair, pair));
            }
            next = nextKey(left, right);
            if (suspects.size() == MAX_DIFFERENCES || next.isEmpty()) {
                settle(suspects);
                suspects.clear();
            }
        }
        boolean complete = next.isEmpty() && differences.size() <= MAX_DIFFERENCES;
        return new Result(
                compared.get(),
                changing,
                differences.stream().limit(MAX_DIFFERENCES).toList(),
                complete);
    }

    private static Optional<ByteString> nextKey(Listing left, Listing right) throws IOException {
        return Stream.concat(left.peek().stream(), right.peek().stream()).min(ORDER);
    }

    private void settle(List<Suspect> suspects) throws InterruptedException {
        long begin = System.nanoTime();
        List<Suspect> open = recheck(suspects);
        while (!open.isEmpty() && Duration.ofNanos(System.nanoTime() - begin).compareTo(limit) < 0) {
            Thread.sleep(RECHECK_PAUSE);
            open = recheck(open);
        }
        open.forEach(suspect -> differences.add(suspect.latest()));
    }

    /** Returns the keys that still differ. After a failed read it reads no more, because each would await the timeout. */
    private List<Suspect> recheck(List<Suspect> suspects) {
        List<Suspect> open = new ArrayList<>();
        String failure = "";
        for (List<Suspect> batch : Lists.partition(suspects, READS_IN_FLIGHT)) {
            if (!failure.isEmpty()) {
                for (Suspect suspect : batch) {
                    open.add(unreadable(suspect, "not read again after another key failed: " + failure));
                }
                continue;
            }
            List<CompletableFuture<Suspect>> reads =
                    batch.stream().map(this::readAgain).toList();
            for (CompletableFuture<Suspect> read : reads) {
                Suspect suspect = read.join();
                if (!suspect.latest().failure().isEmpty()) {
                    failure = suspect.latest().failure();
                    open.add(suspect);
                } else if (stillDiffers(suspect)) {
                    open.add(suspect);
                }
            }
        }
        return open;
    }

    /** A key that is written constantly may never be equal at two reads. It is behind only if one side stands still. */
    private boolean stillDiffers(Suspect suspect) {
        Difference before = suspect.original();
        Difference now = suspect.latest();
        if (now.first().equals(now.second())) {
            return false;
        }
        boolean bothChanged =
                !now.first().equals(before.first()) && !now.second().equals(before.second());
        changing += bothChanged ? 1 : 0;
        return !bothChanged;
    }

    private CompletableFuture<Suspect> readAgain(Suspect suspect) {
        ByteString key = suspect.original().key();
        return read(first, key).thenCombine(read(second, key), (left, right) -> {
            String failure = left.failure().isEmpty() ? right.failure() : left.failure();
            return failure.isEmpty()
                    ? new Suspect(suspect.original(), new Difference(key, left.values(), right.values(), ""))
                    : unreadable(suspect, failure);
        });
    }

    private static Suspect unreadable(Suspect suspect, String failure) {
        Difference latest = suspect.latest();
        return new Suspect(suspect.original(), new Difference(latest.key(), latest.first(), latest.second(), failure));
    }

    private CompletableFuture<Read> read(Side side, ByteString key) {
        return side.client()
                .readAsync(key, quorum)
                .thenApply(reading -> new Read(
                        values(reading),
                        reading.outcome() instanceof GetOutcome.Failed failed
                                ? side.name() + ": " + failed.message() + " [" + failed.reason() + "]"
                                : ""));
    }

    /** Omits deleted siblings, which the clusters collect at different times. */
    private static List<Value> values(Reading reading) {
        if (!(reading.outcome() instanceof GetOutcome.Found found)) {
            return List.of();
        }
        List<GetOutcome.Sibling> siblings = found.siblings();
        if (siblings.isEmpty()) {
            return List.of(new Value(found.version(), checksum(found.value()), reading.expiresAt()));
        }
        return IntStream.range(0, siblings.size())
                .filter(i -> !siblings.get(i).deleted())
                .mapToObj(i -> new Value(
                        siblings.get(i).version(),
                        checksum(siblings.get(i).value()),
                        reading.siblingsExpireAt().get(i)))
                .toList();
    }

    private static long checksum(ByteString value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value.asReadOnlyByteBuffer());
        return checksum.getValue();
    }

    /** One cluster's keys in byte order. */
    private final class Listing {
        private final String name;
        private final Iterator<KeyValue> items;
        private @Nullable KeyValue head;

        Listing(Side side) {
            this.name = side.name();
            this.items =
                    side.client().values(ByteString.EMPTY, quorum.timeout()).iterator();
        }

        Optional<ByteString> peek() throws IOException {
            try {
                if (head == null && items.hasNext()) {
                    head = items.next();
                }
                return Optional.ofNullable(head).map(KeyValue::key);
            } catch (PrefixReadException e) {
                throw new IOException("cannot read the keys of " + name + ": " + e.getMessage(), e);
            }
        }

        /** Consumes the next item if it has this key. */
        List<Value> take(ByteString key) {
            KeyValue item = head;
            if (item == null || !item.key().equals(key)) {
                return List.of();
            }
            head = null;
            return values(item.reading());
        }
    }
}
