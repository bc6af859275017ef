package io.kvcluster.node.warmup;

import io.kvcluster.node.redis.RedisSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * The requests to one scratch cluster. One client per protocol connects to each node in turn, and sends a fixed mix of
 * requests. The clients run concurrently.
 */
final class Round {
    private static final int CONNECTIONS = 6;
    private static final int STEPS_PER_CONNECTION = 10;

    /** Each round has one size. Large values come late, because interpreted code takes very long for them. */
    private static final List<Integer> LARGE_BYTES = List.of(20 << 10, 100 << 10, 1 << 20);

    private interface Opener {
        Client open(Connector connector, ScratchNode node, Keys keys) throws IOException, InterruptedException;
    }

    private final ExecutorService threads;
    private final List<ScratchNode> nodes;
    private final List<Connector> connectors;
    private final List<Opener> openers = new ArrayList<>();
    private final List<Keys> keys = new ArrayList<>();
    private final int number;

    /** @param number counts from 0 */
    Round(
            int number,
            ExecutorService threads,
            List<ScratchNode> nodes,
            List<Connector> connectors,
            Optional<RedisSettings> redis) {
        this.number = number;
        this.threads = threads;
        this.nodes = nodes;
        this.connectors = connectors;
        openers.add((connector, node, _) -> new HttpClient(connector, node));
        openers.add(GrpcClient::new);
        redis.ifPresent(settings -> openers.add(
                (connector, node, own) -> new RedisClient(connector, node, settings.scripts(), own.oneIn(2))));
        openers.forEach(_ -> keys.add(new Keys(number * openers.size() + keys.size())));
    }

    /** Returns the number of failed requests. */
    int run() throws InterruptedException, ExecutionException {
        int failures = 0;
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            for (Future<Integer> client : threads.invokeAll(clients(connection))) {
                failures += client.get();
            }
        }
        return failures;
    }

    /** The clients take turns, which limits the memory in use. Returns the number of failed requests. */
    int sendLargeValues() throws IOException, InterruptedException {
        int failures = 0;
        for (int index = 0; index < openers.size(); index++) {
            try (Client client = open(index, index)) {
                client.sendLarge(keys.get(index), LARGE_BYTES.get(number % LARGE_BYTES.size()));
                failures += client.failures();
            }
        }
        return failures;
    }

    private Client open(int index, int connection) throws IOException, InterruptedException {
        return openers.get(index)
                .open(
                        connectors.get((connection + index) % connectors.size()),
                        nodes.get((connection + number) % nodes.size()),
                        keys.get(index));
    }

    private List<Callable<Integer>> clients(int connection) {
        return IntStream.range(0, openers.size())
                .<Callable<Integer>>mapToObj(index -> () -> runClient(index, connection))
                .toList();
    }

    private int runClient(int index, int connection) throws IOException, InterruptedException {
        Keys own = keys.get(index);
        try (Client client = open(index, connection)) {
            for (int step = 0; step < STEPS_PER_CONNECTION; step++) {
                client.sendCommon(own);
            }
            client.sendOthers(own);
            return client.failures();
        }
    }
}
