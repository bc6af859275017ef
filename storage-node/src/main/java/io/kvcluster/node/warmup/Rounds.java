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
import java.util.stream.Stream;

/** The workload. In a round, a client of each protocol connects to a node, sends a fixed mix of requests, and disconnects. */
final class Rounds {
    private static final int STEPS = 12;

    /** Only the first rounds have large values, which bounds the size of the scratch files. */
    private static final List<Integer> LARGE_BYTES = Stream.of(
                    20, 20, 20, 100, 100, 100, 100, 100, 300, 1024, 1024, 100)
            .map(kib -> kib << 10)
            .toList();

    private interface Opener {
        Client open(Connector connector, ScratchNode node, Keys keys) throws IOException, InterruptedException;
    }

    private final ExecutorService threads;
    private final List<ScratchNode> nodes;
    private final List<Connector> connectors;
    private final List<Opener> openers = new ArrayList<>();
    private final List<Keys> keys = new ArrayList<>();
    private int round;

    Rounds(
            ExecutorService threads,
            List<ScratchNode> nodes,
            List<Connector> connectors,
            Optional<RedisSettings> redis) {
        this.threads = threads;
        this.nodes = nodes;
        this.connectors = connectors;
        openers.add((connector, node, _) -> new HttpClient(connector, node));
        openers.add(GrpcClient::new);
        redis.ifPresent(settings -> openers.add(
                (connector, node, own) -> new RedisClient(connector, node, settings.scripts(), own.oneIn(2))));
        openers.forEach(_ -> keys.add(new Keys(keys.size())));
    }

    /** Runs one round, and returns the number of failed requests. */
    int run() throws InterruptedException, ExecutionException {
        List<Callable<Integer>> clients = new ArrayList<>();
        for (int i = 0; i < openers.size(); i++) {
            int index = i;
            clients.add(() -> runClient(index));
        }
        int failures = 0;
        for (Future<Integer> client : threads.invokeAll(clients)) {
            failures += client.get();
        }
        round++;
        return failures;
    }

    private int runClient(int index) throws IOException, InterruptedException {
        Connector connector = connectors.get((round + index) % connectors.size());
        ScratchNode node = nodes.get((round / connectors.size() + index) % nodes.size());
        Keys own = keys.get(index);
        try (Client client = openers.get(index).open(connector, node, own)) {
            for (int step = 0; step < STEPS; step++) {
                client.sendCommon(own);
            }
            client.sendOthers(own);
            // The clients take turns, which limits the memory in use.
            if (round % openers.size() == index && round < LARGE_BYTES.size()) {
                client.sendLarge(own, LARGE_BYTES.get(round));
            }
            return client.failures();
        }
    }
}
