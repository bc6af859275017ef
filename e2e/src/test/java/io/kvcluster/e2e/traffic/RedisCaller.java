package io.kvcluster.e2e.traffic;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.e2e.cluster.RespClient.Reply;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.history.Outcome;
import io.kvcluster.security.Credentials;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One Redis client of a {@link Traffic}. Like a client behind a Service, it reconnects to any node that accepts it. */
final class RedisCaller implements AutoCloseable {
    private static final String COMPARE_AND_SET =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('set', KEYS[1], ARGV[2]) end";

    /** Lets a node report its own timeout. A lost machine sends nothing, not even a reset. */
    private static final Duration REPLY_MARGIN = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final Duration timeout;
    private final Random random;
    private final Optional<Credentials> credentials;
    private List<NodeClient> nodes;
    private @Nullable RespClient client;
    private String connectedPod = "";

    RedisCaller(Cluster cluster, Random random, Duration timeout) {
        this.timeout = timeout.plus(REPLY_MARGIN);
        this.cluster = cluster;
        this.random = random;
        this.credentials = cluster.requiredCredentials();
        this.nodes = cluster.nodes();
    }

    Outcome get(String key) {
        return call(false, reply -> reply.text() == null ? Outcome.absent() : Outcome.found(reply.text()), "GET", key);
    }

    /** Half of the writes are puts, and half are transactions. */
    Outcome put(String key, String value) {
        return call(true, _ -> Outcome.applied(), random.nextBoolean() ? "SET" : "GETSET", key, value);
    }

    Outcome compareAndSet(String key, String expected, String value) {
        return call(
                true,
                reply -> reply.text() == null ? Outcome.notApplied(TrafficReport.CONDITION_FAILED) : Outcome.applied(),
                "EVAL",
                COMPARE_AND_SET,
                "1",
                key,
                expected,
                value);
    }

    private Outcome call(boolean writes, Function<Reply, Outcome> succeeded, String... command) {
        RespClient open = connect();
        if (open == null) {
            return Outcome.notApplied("UNAVAILABLE: no node accepts a connection");
        }
        try {
            Reply reply = open.call(command);
            if (!reply.isError()) {
                return succeeded.apply(reply);
            }
            String[] error = reply.text().split(" ", 2);
            return error[0].equals("UNKNOWN") ? unknown(error[1]) : Outcome.notApplied(error[1]);
        } catch (IOException lost) {
            // A stopping node replies to every command that it has started. The history checks that this one had no
            // effect.
            boolean drained = lost instanceof EOFException && isStopping();
            close();
            return writes && !drained ? unknown("PEER_LOST: " + lost) : Outcome.notApplied("PEER_LOST: " + lost);
        }
    }

    private Outcome unknown(String reason) {
        return Outcome.unknown(reason + " (sent to " + connectedPod + ":" + PodAddress.RESP_PORT + ")");
    }

    private boolean isStopping() {
        try {
            return cluster.pod(connectedPod).filter(Pod::isMarkedForDeletion).isPresent();
        } catch (KubernetesClientException _) {
            return false;
        }
    }

    private @Nullable RespClient connect() {
        if (client != null && !client.hasEnded()) {
            return client;
        }
        close();
        try {
            nodes = cluster.nodes();
        } catch (KubernetesClientException _) {
            // The API server is down, so the pods keep their addresses.
        }
        List<NodeClient> candidates = new ArrayList<>(nodes);
        Collections.shuffle(candidates, random);
        for (NodeClient node : candidates) {
            try {
                client = node.isReady() ? new RespClient(node.address().resp(), credentials, timeout) : null;
            } catch (IOException _) {
                continue;
            }
            if (client != null) {
                connectedPod = node.name();
                break;
            }
        }
        return client;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
