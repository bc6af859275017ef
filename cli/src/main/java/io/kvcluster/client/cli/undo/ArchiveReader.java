package io.kvcluster.client.cli.undo;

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
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Downloads archived records through one member. If that member fails, it starts again with the next. */
final class ArchiveReader {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);
    private static final long PAUSE_MILLIS = 500;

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

    /** Returns the time before which the state has every acknowledged write. The client must have a ring. */
    Instant read(ReadArchiveRequest query, Predicate<ArchivedRecord> wanted, EarlierState state)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        for (int attempt = 0; ; attempt++) {
            List<Member> members = client.ring().orElseThrow().members();
            try {
                return read(members.get(attempt % members.size()).getStoreId(), query, wanted, state);
            } catch (RetryableException failed) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw failed;
                }
                progress = "Reading the archive: " + failed.getMessage();
                state.clear(); // Another member may choose a later recovery point.
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private Instant read(String storeId, ReadArchiveRequest query, Predicate<ArchivedRecord> wanted, EarlierState state)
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
                    return Instant.ofEpochMilli(page.getCompleteUntilMillis());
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
