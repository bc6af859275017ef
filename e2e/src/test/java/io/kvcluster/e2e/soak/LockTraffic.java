package io.kvcluster.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.LockOptions;
import io.kvcluster.client.LockOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Clients that take one lock in turn. */
final class LockTraffic implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final LockOptions OPTIONS =
            LockOptions.of(Duration.ofSeconds(10)).withMaxWait(Duration.ofSeconds(15));

    private final KvClient client;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CLIENTS);
    private final List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    private final List<? extends Future<?>> clients;

    LockTraffic(KvClient client) {
        this.client = client;
        this.clients = Stream.generate(
                        () -> threads.scheduleWithFixedDelay(this::lockOnce, 0, 500, TimeUnit.MILLISECONDS))
                .limit(CLIENTS)
                .toList();
    }

    private void lockOnce() {
        if (client.lock(ByteString.copyFromUtf8("lock"), OPTIONS) instanceof LockOutcome.Acquired(KvLock lock)) {
            try (lock) {
                tokens.add(lock.token());
            }
        }
    }

    /** Returns the fencing tokens in the order of their use. */
    List<Long> finish() {
        assertThat(clients).as("the lock clients have thrown no exception").noneMatch(Future::isDone);
        close();
        return List.copyOf(tokens);
    }

    @Override
    public void close() {
        threads.close();
        client.close();
    }
}
