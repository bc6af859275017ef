package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.Archives;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.archive.ArchivePage;
import io.kvcluster.proto.archive.ArchivedRecord;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.ring.Member;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Downloads archived records through one member. If that member fails, it starts again with the next. */
final class ArchiveReader {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);
    private static final long PAUSE_MILLIS = 500;

    /** Another node's clock can be ahead, and the next cut is up to a second away. */
    private static final Duration CLOCK_MARGIN = Duration.ofSeconds(2);

    /**
     * What a read has returned.
     *
     * @param time it has no later write
     * @param completeUntil it has every write that was acknowledged earlier
     * @param exact it is the state of the keys at {@code time}
     */
    record View(Instant time, Instant completeUntil, boolean exact) {
        /** Empty if it is the state at the requested time, or no time was requested. */
        Optional<String> caveat(Optional<Instant> requested) {
            if (!exact) {
                return Optional.of("The recovery point is no cut: it can lack any write from " + completeUntil + " to "
                        + time + ", and have a later one.");
            }
            return requested
                    .filter(time::isBefore)
                    .map(later ->
                            "The archive has no recovery point at " + later + ". Using the state at " + time + ".");
        }

        /** Whether a fault has left the requested second without a recovery point. */
        boolean fellBackFrom(Instant requested) {
            return exact && time.isBefore(requested.truncatedTo(ChronoUnit.SECONDS));
        }
    }

    private static final class RetryableException extends IOException {
        private static final long serialVersionUID = 1;

        RetryableException(String message) {
            super(message);
        }
    }

    private final KvClient client;
    private final Archives archives;
    private volatile String progress = "Searching the archive";

    ArchiveReader(KvClient client) {
        this.client = client;
        this.archives = new Archives(client, REQUEST_TIMEOUT);
    }

    /** Thread-safe. */
    String progress() {
        return progress;
    }

    /**
     * The cluster's clock, by which times and ages are understood. The client must have a ring.
     *
     * @param key one that the caller may read from the archive
     */
    Clock clock(ByteString key, boolean prefix) throws IOException, InterruptedException {
        ReadArchiveRequest request = ReadArchiveRequest.newBuilder()
                .setReadId(ThreadLocalRandom.current().nextLong())
                .setKey(key)
                .setPrefix(prefix)
                .setOnlyTime(true)
                .build();
        return onAnyMember(storeId -> {
            ReadArchiveResponse response = send(storeId, request);
            if (response.getFailure().getRetryable()) {
                throw new RetryableException(response.getFailure().getMessage());
            }
            // The read reports any other failure. The previous release does not tell its time.
            long offsetMillis = response.getNowMillis() == 0 ? 0 : response.getNowMillis() - System.currentTimeMillis();
            return Clock.tick(Clock.offset(Clock.systemUTC(), Duration.ofMillis(offsetMillis)), Duration.ofMillis(1));
        });
    }

    /** The client must have a ring. */
    View read(ReadArchiveRequest query, Predicate<ArchivedRecord> wanted, EarlierState state)
            throws IOException, InterruptedException {
        return onAnyMember(storeId -> {
            state.clear(); // Another member may choose a later recovery point.
            return read(storeId, query, wanted, state);
        });
    }

    /** Like {@link #read}, for a recovery point that has every write acknowledged so far. The query's time is ignored. */
    View readLatest(ReadArchiveRequest query, Clock clock, Predicate<ArchivedRecord> wanted, EarlierState state)
            throws IOException, InterruptedException {
        Instant started = clock.instant();
        while (true) {
            Instant time = clock.instant().plus(CLOCK_MARGIN).truncatedTo(ChronoUnit.SECONDS);
            View view =
                    read(query.toBuilder().setTimeMillis(time.toEpochMilli()).build(), wanted, state);
            if (!view.time().isBefore(started)) {
                return view;
            }
            if (time.isAfter(started.plus(MAX_WAIT))) {
                throw new IOException("the newest recovery point, at " + view.time() + ", lacks the latest writes");
            }
        }
    }

    private interface Attempt<T> {
        T on(String storeId) throws IOException;
    }

    private <T> T onAnyMember(Attempt<T> attempt) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        for (int number = 0; ; number++) {
            List<Member> members = client.ring().orElseThrow().members();
            try {
                return attempt.on(members.get(number % members.size()).getStoreId());
            } catch (RetryableException failed) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw failed;
                }
                progress = "Reading the archive: " + failed.getMessage();
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private View read(String storeId, ReadArchiveRequest query, Predicate<ArchivedRecord> wanted, EarlierState state)
            throws IOException {
        ReadArchiveRequest.Builder request =
                query.toBuilder().setReadId(ThreadLocalRandom.current().nextLong());
        while (true) {
            ReadArchiveResponse response = send(storeId, request.build());
            if (response.hasFailure()) {
                String message = response.getFailure().getMessage();
                throw response.getFailure().getRetryable() ? new RetryableException(message) : new IOException(message);
            }
            if (response.hasPage()) {
                ArchivePage page = response.getPage();
                for (ArchivedRecord record : page.getRecordsList()) {
                    if (wanted.test(record)) {
                        state.add(record);
                    }
                }
                if (page.getLast()) {
                    return new View(
                            Instant.ofEpochMilli(
                                    page.getTimeMillis() == 0 ? query.getTimeMillis() : page.getTimeMillis()),
                            Instant.ofEpochMilli(page.getCompleteUntilMillis()),
                            page.getExact());
                }
                progress = Units.progress((double) page.getReadBytes() / Math.max(1, page.getTotalBytes()))
                        + "Reading the archive: " + Units.count(state.keys().size(), "key") + " found";
                request.setPage(request.getPage() + 1);
            } else if (!response.getDelay().isEmpty()) {
                progress = "Reading the archive: " + response.getDelay();
            }
        }
    }

    private ReadArchiveResponse send(String storeId, ReadArchiveRequest request) throws IOException {
        return switch (archives.read(storeId, request).join()) {
            case KvClient.Answer.Got(ReadArchiveResponse response) -> response;
            case KvClient.Answer.Failed(String reason, String message) -> {
                String text = Remedies.explain(message, reason);
                throw AccessErrors.includes(reason) ? new IOException(text) : new RetryableException(text);
            }
        };
    }
}
