package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.redis.Invocation;
import java.util.List;

/** Chooses how many of a connection's next commands run together under the strict order, and how (ADR 58). */
final class StrictBatches {
    /** A transaction in several Raft logs has about as many durable rounds as this many writes in sequence. */
    private static final int MIN_WRITES = 8;

    /** A transaction also locks and promotes the keys that it only reads. */
    private static final int MAX_KEYS_PER_WRITE = 4;

    /** A transaction stores each value up to three times. */
    private static final int MAX_BYTES = 256 << 10;

    /**
     * The first {@code size} commands.
     *
     * @param asReads they run as {@link OrderedReads}, and otherwise as one program
     */
    record Batch(int size, boolean asReads) {}

    private final PipelinedWriters writers;
    private final ClusterState cluster;

    /** From the first time that many writes wait, until no command does. */
    private boolean isWriter;

    /** Shrinks while runs of reads end early, because the rest of their work is lost. */
    private int maxReads = Integer.MAX_VALUE;

    StrictBatches(PipelinedWriters writers, ClusterState cluster) {
        this.cluster = cluster;
        this.writers = writers;
    }

    /** Call {@link #onIdle} when no command is left. */
    Batch choose(List<Step> waiting) {
        int onOneKey = 0;
        while (onOneKey < waiting.size()
                && waiting.get(onOneKey).keys().size() == 1
                && waiting.get(onOneKey).keys().equals(waiting.getFirst().keys())) {
            onOneKey++;
        }
        List<Step> candidates = waiting.subList(0, transactionSize(waiting, 2));
        int inOneLog = transactionSize(candidates.subList(0, inOneReplicaSet(candidates)), 2);
        int merged = transactionSize(waiting, MIN_WRITES);
        if (inOneLog > onOneKey && inOneLog >= Math.min(merged, MIN_WRITES)) {
            return new Batch(inOneLog, false);
        }
        if (merged > onOneKey && !isWriter) {
            // The first batch of a burst is no transaction, so that connections which start together count each other
            // in time.
            isWriter = true;
            writers.enter();
        } else if (merged > onOneKey && writers.areFew()) {
            return new Batch(merged, false);
        }
        int reads = 0;
        while (reads < Math.min(waiting.size(), maxReads) && isPlainRead(waiting.get(reads))) {
            reads++;
        }
        return reads > onOneKey ? new Batch(reads, true) : new Batch(Math.max(1, onOneKey), false);
    }

    /** The number of leading commands whose keys can share a Raft log. Their transaction is one entry. */
    private int inOneReplicaSet(List<Step> waiting) {
        int set = waiting.isEmpty()
                ? -1
                : cluster.replicaSetOf(waiting.getFirst().keys().iterator().next());
        int count = 0;
        while (set >= 0
                && count < waiting.size()
                && waiting.get(count).keys().stream().allMatch(key -> cluster.replicaSetOf(key) == set)) {
            count++;
        }
        return count;
    }

    /** The most commands that end with a write and are worth a transaction; 0 for none. */
    private static int transactionSize(List<Step> waiting, int minWrites) {
        int size = 0;
        int keys = 0;
        int writes = 0;
        long bytes = 0;
        for (int i = 0; i < waiting.size(); i++) {
            Step step = waiting.get(i);
            keys += step.keys().size();
            bytes += step.call().heapBytes();
            if (keys > Limits.TXN_KEYS
                    || bytes > MAX_BYTES
                    || step.call().command().isScript()) {
                break;
            }
            if (!step.isRead() && ++writes >= minWrites && keys <= MAX_KEYS_PER_WRITE * writes) {
                size = i + 1;
            }
        }
        return size;
    }

    private static boolean isPlainRead(Step step) {
        Invocation call = step.call();
        return step.isRead()
                && !call.command().isScript()
                && step.keys().size() == 1
                && !call.storableKeys().isEmpty();
    }

    void onReads(int started, int completed) {
        maxReads = completed < started ? 2 * completed : Math.max(maxReads, 2 * completed);
    }

    /** Idempotent. */
    void onIdle() {
        if (isWriter) {
            isWriter = false;
            writers.leave();
        }
    }
}
