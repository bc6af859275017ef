package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.records.Entry;
import io.kvcluster.client.records.RecordSource;
import io.kvcluster.proto.kv.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a source with bounded concurrency. Records with the same key are written in order. A failed
 * write is retried until its time limit, while other records proceed. Each acknowledgement is logged before it is
 * counted.
 */
public final class Importer {
    private static final long RETRY_PAUSE_MILLIS = 200;
    private static final int MAX_PROBLEMS = 100;

    private final KvClient client;
    private final RecordSource source;
    private final ImportOptions options;
    private final AckLog log;
    private final InputScan survey;
    private final ImportProgress progress = new ImportProgress();
    private final Semaphore permits;
    private final LongAdder expired = new LongAdder();
    private final LongAdder withSiblings = new LongAdder();
    private final Map<ByteString, CompletableFuture<Void>> lastWriteByKey = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Problem> problems = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable IOException> logFailure = new AtomicReference<>();
    private volatile @Nullable String refusal;

    /**
     * A record that was not acknowledged.
     *
     * @param line the input line on which the record starts
     */
    public record Problem(long line, ByteString key, WriteOutcome outcome) {}

    /** @param survey the result of scanning the same input; records that it marks as done are skipped */
    public Importer(KvClient client, RecordSource source, ImportOptions options, AckLog log, InputScan survey) {
        this.client = client;
        this.source = source;
        this.options = options;
        this.log = log;
        this.survey = survey;
        this.permits = new Semaphore(options.concurrency());
    }

    public ImportProgress progress() {
        return progress;
    }

    /** Records that were skipped because their expiry time had passed. */
    public long expired() {
        return expired.sum();
    }

    /** Records with several values. */
    public long withSiblings() {
        return withSiblings.sum();
    }

    /** The reason for which the import stopped before the end of its input, if the cluster refuses such writes. */
    public Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** The first records that were not acknowledged, at most 100. */
    public List<Problem> problems() {
        return List.copyOf(problems);
    }

    /**
     * Imports all records, or those up to a {@link #refusal}, and blocks until each has an outcome.
     *
     * @throws IOException if the source cannot be read or the log cannot be written; records in flight are completed
     *     first, and no further records are started
     */
    public void run() throws IOException, InterruptedException {
        try {
            for (Optional<Entry> entry = source.next(); entry.isPresent() && refusal == null; entry = source.next()) {
                progress.read.increment();
                if (survey.canSkip(progress.read(), entry.get())) {
                    progress.skipped.increment();
                } else {
                    store(entry.get().liveValues(Instant.now()));
                }
            }
        } finally {
            permits.acquire(options.concurrency());
        }
        throwLogFailure();
    }

    /** @param values of one record, oldest first. They are written without a context, so that a cluster that keeps siblings keeps them all */
    private void store(List<Entry> values) throws IOException, InterruptedException {
        if (values.isEmpty()) {
            expired.increment();
            return;
        }
        withSiblings.add(values.size() > 1 ? 1 : 0);
        throwLogFailure();
        permits.acquire();
        begin(new RecordWrite(values, source.line()));
    }

    private void begin(RecordWrite record) {
        ByteString key = record.write.entry().key();
        CompletableFuture<Void> before = lastWriteByKey.getOrDefault(key, CompletableFuture.completedFuture(null));
        CompletableFuture<Void> write = before.thenCompose(_ -> record.put());
        lastWriteByKey.put(key, write);
        write.whenComplete((_, _) -> {
            lastWriteByKey.remove(key, write);
            permits.release();
        });
    }

    /** LINK_DOWN is final if the cluster has no link at all. FORBIDDEN may concern only one prefix. */
    private static boolean concernsAllWrites(WriteOutcome.NotApplied refused) {
        return refused.reason().equals(Reason.READ_ONLY.name())
                || (AccessErrors.includes(refused.reason()) && !refused.reason().equals(Reason.FORBIDDEN.name()))
                || (refused.reason().equals(Reason.LINK_DOWN.name()) && !refused.retryable());
    }

    private void throwLogFailure() throws IOException {
        IOException failure = logFailure.get();
        if (failure != null) {
            throw new IOException("failed to write the acknowledgement log: " + failure.getMessage(), failure);
        }
    }

    /** The write of one record, including its retries. */
    private final class RecordWrite {
        private final Iterator<Entry> remaining;
        private volatile RepeatablePut write;
        private final long line;
        private final long deadlineNanos =
                System.nanoTime() + options.giveUpAfter().toNanos();
        private final CompletableFuture<Void> completion = new CompletableFuture<>();
        private WriteOutcome.@Nullable Unknown unknown;

        RecordWrite(List<Entry> values, long line) {
            this.remaining = values.iterator();
            this.write = nextWrite();
            this.line = line;
        }

        CompletableFuture<Void> put() {
            RequestOptions request = options.request();
            if (request.level() == Level.DEFAULT) {
                request = request.at(Levels.atLeastQuorum(client.ring()));
            }
            var _ = write.attempt(request).thenAccept(this::onOutcome);
            return completion;
        }

        private RepeatablePut nextWrite() {
            return new RepeatablePut(client, remaining.next(), options.retryUnknown());
        }

        private void onOutcome(WriteOutcome outcome) {
            switch (outcome) {
                case WriteOutcome.Applied _
                when remaining.hasNext() -> {
                    write = nextWrite();
                    var _ = put();
                }
                case WriteOutcome.Applied applied -> acknowledged(applied);
                case WriteOutcome.NotApplied refused -> {
                    if (concernsAllWrites(refused)) {
                        refusal = refused.reason();
                    }
                    retryOrFail(refused.retryable(), refused);
                }
                case WriteOutcome.Unknown lost -> {
                    unknown = lost;
                    retryOrFail(write.isRepeatable(), lost);
                }
            }
        }

        private void retryOrFail(boolean again, WriteOutcome outcome) {
            if (again && deadlineNanos - System.nanoTime() > 0 && logFailure.get() == null && refusal == null) {
                progress.retries.increment();
                progress.retryReason = outcome instanceof WriteOutcome.NotApplied refused
                        ? refused.reason().toString()
                        : "unknown outcome";
                CompletableFuture.delayedExecutor(RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                        .execute(this::put);
            } else {
                fail(outcome);
            }
        }

        private void acknowledged(WriteOutcome.Applied applied) {
            Entry entry = write.entry();
            try {
                log.acknowledged(entry, applied.version(), System.currentTimeMillis());
                progress.acknowledged.increment();
                progress.acknowledgedBytes.add(
                        entry.key().size() + (long) entry.value().size());
            } catch (IOException e) {
                logFailure.compareAndSet(null, e);
            }
            completion.complete(null);
        }

        /**
         * Fails the record. If any attempt had an unknown outcome, so does the record, regardless of later attempts.
         */
        private void fail(WriteOutcome last) {
            Entry entry = write.entry();
            WriteOutcome.Unknown lost = unknown;
            if (problems.size() < MAX_PROBLEMS) {
                problems.add(new Problem(line, entry.key(), lost == null ? last : lost));
            }
            if (lost == null) {
                progress.failed.increment();
            } else {
                try {
                    log.unknown(entry.key(), Sha256.of(entry.value()), lost.reason());
                } catch (IOException e) {
                    logFailure.compareAndSet(null, e);
                }
                progress.unknown.increment();
            }
            completion.complete(null);
        }
    }
}
