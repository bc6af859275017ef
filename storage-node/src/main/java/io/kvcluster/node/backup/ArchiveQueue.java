package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import java.io.IOException;
import java.util.ArrayDeque;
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

    private final Archiver.Target target;
    private final Loop loop;
    private final Environment.Worker worker;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private long bufferedBytes;
    private boolean failing;
    private boolean stopped;

    ArchiveQueue(Archiver.Target target, Loop loop, Environment.Worker worker) {
        this.target = target;
        this.loop = loop;
        this.worker = worker;
    }

    /** <b>Must</b>: without room, only the feeds pause. An unavailable archive never delays a client. */
    boolean hasRoom() {
        return bufferedBytes < target.settings().bufferBytes();
    }

    void reserve(long bytes) {
        bufferedBytes += bytes;
    }

    void release(long bytes) {
        bufferedBytes -= bytes;
    }

    void add(Request request) {
        requests.add(request);
        if (requests.size() == 1) {
            runFirst();
        }
    }

    void stop() {
        stopped = true;
    }

    private void runFirst() {
        Request request = requests.getFirst();
        if (!stopped && !worker.offer(() -> run(request))) {
            retryLater();
        }
    }

    private void run(Request request) {
        try {
            Runnable then = request.run(target.archive());
            loop.post(() -> onSuccess(then));
        } catch (IOException failure) {
            loop.post(() -> onFailure(failure));
        }
    }

    private void onSuccess(Runnable then) {
        if (failing) {
            LOG.info("The backup archive is available again");
        }
        failing = false;
        requests.removeFirst();
        if (!requests.isEmpty()) {
            runFirst();
        }
        if (!stopped) {
            then.run();
        }
    }

    private void onFailure(IOException failure) {
        if (!failing) {
            LOG.warn(
                    "A request to the backup archive failed and is repeated until it succeeds: {}", failure.toString());
        }
        failing = true;
        target.events().archiveFailed(failure);
        retryLater();
    }

    private void retryLater() {
        loop.schedule(target.settings().roundInterval().toNanos(), this::runFirst);
    }
}
