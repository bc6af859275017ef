package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.archive.ArchiveReadFailure;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code ReadArchive}: one read at a time, whose pages a worker prepares (ADR 57). Confined to one loop. */
final class ArchiveReads {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveReads.class);

    /** As for a restore, this covers a page and the compressed object that is being read. */
    private static final long MEMORY_BYTES = 8 << 20;

    private static final long PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time without a call, a read gives way to another. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final BackupServices services;
    private final Archive archive;
    private final long intervalMillis;
    private Environment.@Nullable Worker worker;
    private @Nullable Read current;

    ArchiveReads(BackupServices services, Archiver.Target target) {
        this.services = services;
        this.archive = target.archive();
        this.intervalMillis = target.settings().roundInterval().toMillis();
    }

    static ReadArchiveResponse failure(String message, boolean retryable) {
        return ReadArchiveResponse.newBuilder()
                .setFailure(ArchiveReadFailure.newBuilder().setMessage(message).setRetryable(retryable))
                .build();
    }

    void serve(Ring ring, ReadArchiveRequest request, Consumer<ReadArchiveResponse> done) {
        Read read = current;
        if (read != null && read.request.getReadId() == request.getReadId()) {
            read.serve(request.getPage(), done);
        } else if (request.getPage() != 0) {
            done.accept(failure("the node has restarted, or the read was paused for too long", true));
        } else if (read != null && !read.isOver()) {
            done.accept(failure("another undo is reading the archive", true));
        } else {
            forget();
            MemoryLease memory =
                    services.node().memory().account(MemoryUse.RESTORE).newLease();
            if (memory.tryAdd(MEMORY_BYTES)) {
                LOG.info(
                        "Reading the archive as of {} for an undo",
                        request.getBackup().isEmpty()
                                ? Instant.ofEpochMilli(request.getTimeMillis())
                                : request.getBackup());
                current = new Read(ring, request, memory);
                current.serve(0, done);
            } else {
                done.accept(failure("the node is short of memory", true));
            }
        }
    }

    private void forget() {
        if (current != null) {
            current.cancelled = true;
            current.memory.close();
            current = null;
        }
    }

    private long nanos() {
        return services.node().clock().nanos();
    }

    private final class Read {
        private final Ring ring;
        private final ReadArchiveRequest request;
        private final MemoryLease memory;
        private final JobArchive retrying = new JobArchive(archive, this::pause);
        private volatile boolean cancelled;

        /** Used only by the worker. */
        private @Nullable ArchivePages pages;

        private int page = -1;
        private @Nullable ReadArchiveResponse response;
        private @Nullable Consumer<ReadArchiveResponse> waiting;
        private Loop.@Nullable Timer timer;
        private long calledNanos;

        Read(Ring ring, ReadArchiveRequest request, MemoryLease memory) {
            this.ring = ring;
            this.request = request;
            this.memory = memory;
        }

        boolean isOver() {
            return hasEnded() || nanos() - calledNanos > ABANDONED_NANOS;
        }

        private boolean hasEnded() {
            return response != null
                    && (response.hasFailure() || response.getPage().getLast());
        }

        void serve(int wanted, Consumer<ReadArchiveResponse> done) {
            respond();
            calledNanos = nanos();
            if (wanted == page + 1 && (page < 0 || response != null) && !hasEnded()) {
                page++;
                response = null;
                prepare();
            } else if (wanted != page) {
                done.accept(failure("page is " + wanted + ", but the read is at page " + page, false));
                return;
            }
            waiting = done;
            if (response == null) {
                schedule(WAIT_NANOS, this::respond);
            } else {
                respond();
            }
        }

        private void respond() {
            Consumer<ReadArchiveResponse> done = waiting;
            if (done != null) {
                waiting = null;
                schedule(FORGET_NANOS, () -> {
                    if (!cancelled) {
                        forget();
                    }
                });
                done.accept(Objects.requireNonNullElseGet(
                        response,
                        () -> ReadArchiveResponse.newBuilder()
                                .setDelay(retrying.progress().getDelay())
                                .build()));
            }
        }

        private void schedule(long delayNanos, Runnable task) {
            if (timer != null) {
                timer.cancel();
            }
            timer = services.loop().schedule(delayNanos, task);
        }

        private void prepare() {
            if (worker == null) {
                worker = services.environment().newWorker("archive-read", 1, 1);
            }
            long nowMillis = services.millis();
            boolean started = worker.offer(() -> {
                ReadArchiveResponse next = readPage(nowMillis);
                services.loop().post(() -> {
                    response = next;
                    respond();
                });
            });
            if (!started) {
                response = failure("the node is busy or shutting down", true);
            }
        }

        private ReadArchiveResponse readPage(long nowMillis) {
            long dueNanos = nanos() + PAGE_NANOS;
            try {
                if (pages == null) {
                    pages = new ArchivePages(retrying, ring, request, nowMillis, intervalMillis);
                }
                return ReadArchiveResponse.newBuilder()
                        .setPage(pages.next(() -> nanos() - dueNanos > 0))
                        .build();
            } catch (CancellationException _) {
                return failure("the read was paused for too long", true);
            } catch (IOException failed) {
                ArchiveProblem problem = ArchiveProblems.of(failed);
                return failure(problem.getMessage(), problem.getKind() == ArchiveProblem.Kind.NOT_READY);
            }
        }

        private void pause(Duration duration) {
            if (cancelled) {
                throw new CancellationException();
            }
            services.environment().sleep(duration);
        }
    }
}
