package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.Replication;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that record puts and deletes at quorum. They write a window of keys that moves on, so that later writes rarely hide a lost
 * one. Clients of different clusters share the window, so their writes conflict.
 */
final class LinkWorkload implements AutoCloseable {
    private static final int MAX_CLIENTS = 16;
    private static final long PAUSE_MILLIS = 40;
    private static final int WINDOW_KEYS = 20;
    private static final int WRITES_PER_STEP = 10;
    private static final RequestOptions QUORUM = RequestOptions.DEFAULT.at(Level.QUORUM);

    private final Duration patience;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(MAX_CLIENTS);
    private final List<KvClient> clients = new ArrayList<>();
    private final List<ScheduledFuture<?>> loops = new ArrayList<>();
    private final Queue<LinkWrite> history = new ConcurrentLinkedQueue<>();
    private final Set<String> rejections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger started = new AtomicInteger();

    /** The clients of one cluster that write the same keys in the same way. */
    final class Writers {
        private final AtomicLong acknowledged = new AtomicLong();

        /** Waits until this many further writes are acknowledged. */
        void awaitWrites(int writes) {
            long goal = acknowledged.get() + writes;
            await(writes + " acknowledged writes")
                    .atMost(patience)
                    .pollInterval(Cluster.POLL)
                    .untilAsserted(() -> assertThat(acknowledged.get())
                            .as("acknowledged writes; rejections: %s", rejections)
                            .isGreaterThanOrEqualTo(goal));
        }
    }

    LinkWorkload(Target target) {
        this.patience = target.patience();
    }

    /** Starts two clients. */
    Writers start(Cluster cluster, String prefix, Replication replication) {
        KvClient client = cluster.connect();
        clients.add(client);
        Writers writers = new Writers();
        for (int i = 0; i < 2; i++) {
            Random random = new Random(loops.size());
            loops.add(threads.scheduleWithFixedDelay(
                    () -> write(client, key(prefix, random), random.nextInt(3) == 0, replication, writers),
                    0,
                    PAUSE_MILLIS,
                    TimeUnit.MILLISECONDS));
        }
        return writers;
    }

    /** One write in ten returns to an old key, which the other cluster has usually received already. */
    private String key(String prefix, Random random) {
        int first = started.getAndIncrement() / WRITES_PER_STEP;
        return prefix + (random.nextInt(10) == 0 ? random.nextInt(first + 1) : first + random.nextInt(WINDOW_KEYS));
    }

    private void write(KvClient client, String key, boolean delete, Replication replication, Writers writers) {
        String value = delete ? null : UUID.randomUUID().toString();
        ByteString bytes = ByteString.copyFromUtf8(key);
        RequestOptions options = QUORUM.replicated(replication);
        boolean synchronous = replication == Replication.SYNC;
        long start = System.nanoTime();
        WriteOutcome outcome = value == null
                ? client.delete(bytes, options)
                : client.put(bytes, ByteString.copyFromUtf8(value), options);
        switch (outcome) {
            case WriteOutcome.Applied applied -> {
                assertThat(applied.version()).isPositive();
                history.add(new LinkWrite(key, value, synchronous, applied.version(), start, System.nanoTime()));
                writers.acknowledged.incrementAndGet();
            }
            case WriteOutcome.Unknown _ ->
                history.add(new LinkWrite(key, value, synchronous, 0, start, System.nanoTime()));
            case WriteOutcome.NotApplied rejected -> rejections.add(rejected.reason());
        }
    }

    /** Returns the reasons for which writes were rejected. The values of those writes must never appear. */
    Set<String> rejections() {
        return Set.copyOf(rejections);
    }

    /** Waits for the writes in flight, and returns all writes that were not rejected. */
    List<LinkWrite> stop() {
        threads.close();
        assertThat(loops).as("clients that did not throw an exception").allMatch(Future::isCancelled);
        return List.copyOf(history);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.forEach(KvClient::close);
    }
}
