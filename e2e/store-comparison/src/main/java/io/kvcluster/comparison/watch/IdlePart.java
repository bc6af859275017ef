package io.kvcluster.comparison.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Measures the CPU time and the heap that idle watches use on a cluster without load. */
final class IdlePart {
    private static final int TARGET_PERCENT = 5;

    private IdlePart() {}

    /** @param seconds duration of the measurement; a pause of a third of it lets compaction finish first */
    static Section run(LoadedCluster watched, LoadedCluster plain, double seconds)
            throws InterruptedException, IOException {
        List<Server> with = watched.cluster().nodes();
        List<Server> without = plain.cluster().nodes();
        sleep(seconds / 3);
        long start = System.nanoTime();
        double[] withBefore = cpuSeconds(with);
        double[] withoutBefore = cpuSeconds(without);
        sleep(seconds);
        double[] withAfter = cpuSeconds(with);
        double[] withoutAfter = cpuSeconds(without);
        double elapsed = (System.nanoTime() - start) / 1e9;
        watched.idle().checkOpen();

        Section section = new Section().add("""
                ## Idle watches

                Node 1 holds %,d watches on distinct prefixes, over %d connections. It is compared with a cluster that had
                the same load and no watch. Both are measured during the same %.0f s without load. CPU time is a share of
                one core. Heap is the size of live objects after a full collection, and includes the journal.

                | node | CPU without watches | CPU with watches | difference | heap without, MiB | heap with, MiB |
                |---|---|---|---|---|---|
                """, IdleWatches.COUNT, IdleWatches.CONNECTIONS, seconds);
        double[] extra = new double[with.size()];
        for (int node = 0; node < with.size(); node++) {
            double withPercent = 100 * (withAfter[node] - withBefore[node]) / elapsed;
            double withoutPercent = 100 * (withoutAfter[node] - withoutBefore[node]) / elapsed;
            extra[node] = withPercent - withoutPercent;
            section.add(
                    "| %d | %.1f%% | %.1f%% | %+.1f%% | %.0f | %.0f |\n",
                    node + 1,
                    withoutPercent,
                    withPercent,
                    extra[node],
                    without.get(node).liveHeapMiB(),
                    with.get(node).liveHeapMiB());
        }
        return section.add(
                """

                Target: a difference of at most %d%% on node 1, %s.

                Opening all watches at once took %.1f s until the last `synced` event, before the warm-up.
                """,
                TARGET_PERCENT,
                Section.verdict(extra[0] <= TARGET_PERCENT),
                watched.idle().openSeconds());
    }

    private static double[] cpuSeconds(List<Server> nodes) {
        return nodes.stream().mapToDouble(Server::cpuSeconds).toArray();
    }

    private static void sleep(double seconds) throws InterruptedException {
        Thread.sleep(Duration.ofNanos((long) (seconds * 1e9)));
    }
}
