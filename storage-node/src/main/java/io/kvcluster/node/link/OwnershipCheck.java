package io.kvcluster.node.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.ring.Ring;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Counts this node's multi-writer keys that are fenced, owned, released or in a Raft log, under one ring. Replicas refuse
 * new fences under that ring, so a count of 0 stays valid. It examines one partition at a time, on that partition's loop.
 *
 * <p><b>Must</b>: Raft controls no key that the cluster imports. An owned record replaces every imported one regardless
 * of its timestamp, so the clusters would never converge.
 */
final class OwnershipCheck {
    private static final int PAGE_ROWS = 512;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private record Task(int partition, KeyRange range) {}

    private final LinkServices services;
    private final Ring ring;
    private final Iterator<Task> tasks;
    private long found;
    private volatile OptionalLong result = OptionalLong.empty();

    OwnershipCheck(LinkServices services, Ring ring) {
        this.services = services;
        this.ring = ring;
        List<String> prefixes = ring.link().table().getMultiWriterPrefixesList();
        List<KeyRange> ranges = prefixes.stream()
                .filter(prefix ->
                        prefixes.stream().noneMatch(other -> !other.equals(prefix) && prefix.startsWith(other)))
                .map(prefix -> KeyRange.withPrefix(prefix.getBytes(UTF_8)))
                .toList();
        this.tasks = ring.partitionsOf(services.node().storeId()).stream()
                .flatMap(partition -> ranges.stream().map(range -> new Task(partition, range)))
                .iterator();
    }

    long epoch() {
        return ring.epoch();
    }

    /** Empty until the check is complete. Thread-safe. */
    OptionalLong result() {
        return result;
    }

    void start() {
        if (tasks.hasNext()) {
            Task task = tasks.next();
            services.loopOf(task.partition()).post(() -> scan(task, Optional.empty()));
        } else {
            result = OptionalLong.of(found);
        }
    }

    private void scan(Task task, Optional<Key> after) {
        Ring current = services.ring();
        if (current == null || current.epoch() != ring.epoch()) {
            return;
        }
        Loop loop = services.loopOf(task.partition());
        PartitionReplica replica = services.replicas().get(task.partition());
        boolean complete = !replica.feed().isSuspect()
                && services.hasWholeRaftLog().test(task.partition())
                && !replica.stateMachine().isWritingOwnership(task.range());
        FeedReplica.Page page = complete ? replica.feed().scan(task.range(), after, PAGE_ROWS) : null;
        if (page == null) {
            loop.schedule(RETRY_NANOS, () -> scan(task, after));
            return;
        }
        found += page.rows().stream()
                .filter(row -> row.inRaftLog() || row.record().ownership() != KeyOwnership.LEADERLESS)
                .map(FeedReplica.Row::key)
                .distinct()
                .count();
        if (page.upTo().isPresent()) {
            loop.postAfterIo(() -> scan(task, page.upTo()));
        } else {
            start();
        }
    }
}
