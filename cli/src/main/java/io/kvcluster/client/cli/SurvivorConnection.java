package io.kvcluster.client.cli;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.ReplicaListings;
import io.kvcluster.client.cli.common.ConnectionOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Connects to a cluster whose addresses may lead to empty replacement pods. A connection through a Service stays with one pod, and an empty pod
 * has no ring, so only a new connection can reach a survivor.
 */
final class SurvivorConnection {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private SurvivorConnection() {}

    /** Reconnects until a node with a ring responds. After the timeout, returns the latest client, which has no ring. */
    static KvClient open(ConnectionOptions connection) throws InterruptedException {
        long deadline = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            KvClient client = connection.connect();
            if (!findsNoRing(client, connection.timeout())
                    || client.accessError().isPresent()
                    || System.nanoTime() - deadline > 0) {
                connection.warnAboutUnknownForwards(client);
                return client;
            }
            client.close();
            Thread.sleep(RETRY_PAUSE);
        }
    }

    private static boolean findsNoRing(KvClient client, Duration timeout) {
        CompletableFuture<Boolean> noRing = new CompletableFuture<>();
        CompletableFuture<?>[] responses = new ReplicaListings(client)
                .ringEpochsOfSeeds(timeout).stream()
                        .map(response -> response.thenAccept(epoch -> {
                            if (epoch > 0) {
                                noRing.complete(false);
                            }
                        }))
                        .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(responses).thenRun(() -> noRing.complete(true));
        return noRing.join();
    }
}
