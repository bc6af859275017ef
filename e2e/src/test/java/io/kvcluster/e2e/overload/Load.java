package io.kvcluster.e2e.overload;

import io.grpc.ManagedChannel;
import io.kvcluster.e2e.cluster.NodeClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The threads and connections of clients that run until it is closed. */
final class Load implements AutoCloseable {
    private static final Duration BACKOFF = Duration.ofMillis(100);

    private final Outcomes outcomes;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> running = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> connections = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    Load(Outcomes outcomes) {
        this.outcomes = outcomes;
    }

    interface Step {
        void run() throws Exception;
    }

    void repeat(Step step) {
        repeat(threads, step);
    }

    /** For hundreds of callers. As platform threads, they would take nearly all CPU time from nodes on the same machine. */
    void repeatOnVirtualThread(Step step) {
        repeat(virtualThreads, step);
    }

    private void repeat(ExecutorService executor, Step step) {
        running.add(executor.submit(() -> {
            while (isRunning()) {
                step.run();
            }
            return true;
        }));
    }

    private boolean isRunning() {
        return stopped.getCount() > 0;
    }

    /** Closes the connection after the threads have ended, in reverse order of these calls. */
    <T extends AutoCloseable> T own(T connection) {
        connections.add(connection);
        return connection;
    }

    ManagedChannel channel(NodeClient node) {
        ManagedChannel channel = node.channel();
        connections.add(channel::shutdownNow);
        return channel;
    }

    void count(String client, String outcome) {
        outcomes.add(client, outcome);
    }

    /** Counts a closed-loop operation, and backs off after a failure. A success after the end of the load does not prove progress. */
    void complete(String client, String outcome) throws InterruptedException {
        boolean succeeded = outcome.equals(Outcomes.OK);
        count(succeeded && !isRunning() ? client + ", after the load" : client, outcome);
        if (!succeeded) {
            pause(BACKOFF);
        }
    }

    /** Paces a client, or lets the load run for this time. */
    void pause(Duration time) throws InterruptedException {
        boolean _ = stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Waits for the operations in flight, and throws if a client did. */
    @Override
    public void close() throws Exception {
        stopped.countDown();
        try {
            for (Future<?> client : running) {
                client.get(2, TimeUnit.MINUTES);
            }
        } finally {
            threads.shutdownNow();
            virtualThreads.shutdownNow();
            for (AutoCloseable connection : connections.reversed()) {
                connection.close();
            }
        }
    }
}
