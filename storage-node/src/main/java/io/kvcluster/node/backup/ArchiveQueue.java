package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs archive requests on a worker, and accounts for the records that await their upload. Confined to one loop.
 *
 * <p><b>Must</b>: requests run in order, and each is repeated until it succeeds. An object therefore exists only if the objects that it
 * names exist.
 */
final class ArchiveQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveQueue.class);

    /** Blocking work, which may run repeatedly. */
    interface Request {
        /** Returns a task to run on the loop after the request has succeeded. */
        Runnable run(Archive archive) throws IOException;
    }

    private record Queued(Request request, long addedNanos) {}

    private final Archiver.Target target;
    private final Loop loop;
    private final Environment.Worker worker;
    private final Clock clock;
    private final MemoryAccount memory;
    private final ArrayDeque<Queued> requests = new ArrayDeque<>();
    private long bufferedBytes;
    private @Nullable IOException failure;

    /** The first request is running, or waits for its retry. */
    private boolean busy;

    private boolean stopped;

    ArchiveQueue(Archiver.Target target, Loop loop, Clock clock, Environment.Worker worker, MemoryAccount memory) {
        this.memory = memory;
        this.clock = clock;
        this.target = target;
        this.loop = loop;
        this.worker = worker;
    }

    /** <b>Must</b>: without room, only the feeds pause. An unavailable archive never delays a client. */
    boolean hasRoom() {
        // An unsealed snapshot part and an unsealed log object must always be able to fill up, beside the records that
        // chains keep for their shortcuts.
        return bufferedBytes < 5 * target.settings().objectBytes() / 2
                || (bufferedBytes < target.settings().bufferBytes() && memory.hasRoom());
    }

    void reserve(long bytes) {
        bufferedBytes += bytes;
        memory.charge(bytes);
    }

    void release(long bytes) {
        bufferedBytes -= bytes;
        memory.release(bytes);
    }

    void add(Request request) {
        requests.add(new Queued(request, clock.nanos()));
        if (!busy) {
            runFirst();
        }
    }

    /** Returns the failure of the last request, if it failed. */
    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    boolean isOverdue() {
        return !requests.isEmpty()
                && clock.nanos() - requests.getFirst().addedNanos()
                        > target.settings().maxUploadDelay().toNanos();
    }

    /** Discards all requests and reservations. The caller must first end all chains. */
    void clear() {
        requests.clear();
        release(bufferedBytes);
    }

    void stop() {
        stopped = true;
    }

    private void runFirst() {
        Queued first = requests.peekFirst();
        busy = first != null;
        // An object is compressed in pieces, which are then joined.
        long copies = 2 * Math.min(bufferedBytes, target.settings().objectBytes());
        if (first != null && !stopped && !worker.offer(() -> run(first, copies))) {
            retryLater();
        }
    }

    private void run(Queued queued, long copyBytes) {
        try (MemoryLease copies = memory.newLease()) {
            copies.charge(copyBytes);
            Runnable then = queued.request().run(target.archive());
            loop.post(() -> onSuccess(queued, then));
        } catch (IOException failed) {
            loop.post(() -> onFailure(failed));
        }
    }

    private void onSuccess(Queued queued, Runnable then) {
        if (failure != null) {
            LOG.info("The backup archive is available again");
        }
        failure = null;
        boolean wanted = queued.equals(requests.peekFirst());
        if (wanted) {
            requests.removeFirst();
        }
        runFirst();
        if (wanted && !stopped) {
            then.run();
        }
    }

    private void onFailure(IOException failed) {
        if (failure == null) {
            LOG.warn(
                    "A request to the backup archive failed and is repeated until it succeeds: {}",
                    failed.getMessage());
        }
        failure = failed;
        target.events().archiveFailed(failed);
        retryLater();
    }

    private void retryLater() {
        loop.schedule(target.settings().roundInterval().toNanos(), this::runFirst);
    }
}
