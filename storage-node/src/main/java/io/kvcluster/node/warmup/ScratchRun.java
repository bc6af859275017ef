package io.kvcluster.node.warmup;

import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.ScratchDirectory;
import io.kvcluster.node.telemetry.Tracing;
import io.kvcluster.ring.Ring;
import io.kvcluster.security.SecurityVolume;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A scratch cluster with its clients.
 *
 * @param admin has the permission Admin
 */
record ScratchRun(List<ScratchNode> nodes, Ring ring, Connector admin, Round round) {
    private static final int POLL_MILLIS = 20;

    /**
     * The features of the real node, which the scratch nodes share.
     *
     * @param owner identifies the node among those that share a temporary directory, also after a restart
     */
    record Setup(
            String owner,
            ScratchNode.Starter starter,
            Optional<SecurityVolume> security,
            Optional<RedisSettings> redis) {}

    interface Body {
        /** Returns whether to continue with another cluster. */
        boolean run(ScratchRun run) throws Exception;
    }

    /**
     * Starts a cluster, runs the body, and removes the cluster, for as long as the body asks. An interrupt ends it early.
     *
     * <p>Each round gets a new cluster, because the JVM records no branches while it interprets a method. After only one
     * start, it would compile the request paths without their code for new Raft groups and connections, and discard them at
     * the real node's first request.
     *
     * @param failed called on any thread if a scratch node cannot continue
     */
    static void repeat(Setup setup, Consumer<Throwable> failed, Body body) throws Exception {
        ScratchSecurity security = ScratchSecurity.like(setup.security());
        int round = 0;
        while (runOnce(setup, security, round, failed, body)) {
            round++;
        }
    }

    private static boolean runOnce(
            Setup setup, ScratchSecurity security, int round, Consumer<Throwable> failed, Body body) throws Exception {
        ScratchCluster cluster = new ScratchCluster();
        ExecutorService threads = Executors.newCachedThreadPool(
                task -> Thread.ofPlatform().name("warm-up-client").daemon().unstarted(() -> {
                    Tracing.suppressOnThisThread();
                    task.run();
                }));
        try (ScratchDirectory directory = ScratchDirectory.create(setup.owner());
                EventLoops loops = new EventLoops("warm-up-network", 1, failed)) {
            Tracing.suppressOn(loops.group());
            try {
                Ring ring = cluster.start(setup.starter(), directory.path(), security.volume(), failed);
                List<Connector> connectors = new ArrayList<>();
                for (Optional<String> token : security.tokens()) {
                    connectors.add(new Connector(
                            loops,
                            token,
                            security.volume().map(SecurityVolume::trust).orElse(List.of())));
                }
                while (!cluster.isReady()) {
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
                return body.run(new ScratchRun(
                        cluster.nodes(),
                        ring,
                        connectors.getFirst(),
                        new Round(round, threads, cluster.nodes(), connectors, setup.redis())));
            } finally {
                threads.shutdownNow();
                cluster.discard();
            }
        }
    }
}
