package io.kvcluster.node.link;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ImportedRecord;
import io.kvcluster.ring.Ring;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Deletes the values of a recopying secondary that the primary has deleted. A copy alone would keep them, because the primary may have collected
 * their tombstones. It examines this node's replicas under one ring, a page at a time on the partition's loop.
 */
final class RecopySweep {
    private static final int PAGE_ROWS = 100;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The lowest actor, so that its tombstones lose every tie. */
    private static final Actor SWEEPER = new Actor(1, 1);

    private record Version(Key key, Dot dot) {
        ImportedRecord probe() {
            return LinkCalls.export(
                    key, new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.tombstone(dot)), Context.of(dot)));
        }

        /** Replaces this version, and no later one. */
        ImportedRecord tombstone() {
            Dot next = new Dot(dot.hlc() + 1, SWEEPER);
            return LinkCalls.export(
                    key,
                    new KeyRecord(
                            KeyOwnership.LEADERLESS,
                            List.of(Sibling.tombstone(next)),
                            Context.of(dot).with(next)));
        }
    }

    private final LinkServices services;
    private final LinkCalls calls;
    private final Receiver receiver;
    private final Ring ring;
    private final Iterator<Integer> partitions;
    private volatile boolean complete;

    RecopySweep(LinkServices services, LinkCalls calls, Receiver receiver, Ring ring) {
        this.services = services;
        this.calls = calls;
        this.receiver = receiver;
        this.ring = ring;
        this.partitions = ring.partitionsOf(services.node().storeId()).iterator();
    }

    long epoch() {
        return ring.epoch();
    }

    /** Thread-safe. */
    boolean isComplete() {
        return complete;
    }

    void start() {
        if (partitions.hasNext()) {
            int partition = partitions.next();
            services.loopOf(partition).post(() -> scan(partition, Optional.empty()));
        } else {
            complete = true;
        }
    }

    private void scan(int partition, Optional<Key> after) {
        Ring current = services.ring();
        if (current == null || current.epoch() != ring.epoch()) {
            return;
        }
        Loop loop = services.loopOf(partition);
        Runnable retry = () -> loop.schedule(RETRY_NANOS, () -> scan(partition, after));
        FeedReplica replica = services.replicas().get(partition).feed();
        FeedReplica.Page page =
                replica.isSuspect() || !calls.isConnected(ring, ring.link().id())
                        ? null
                        : replica.scan(KeyRange.withPrefix(new byte[0]), after, PAGE_ROWS);
        if (page == null) {
            retry.run();
            return;
        }
        Runnable next =
                () -> loop.postAfterIo(page.upTo().isPresent() ? () -> scan(partition, page.upTo()) : this::start);
        List<Version> values = page.rows().stream()
                .flatMap(row -> row.record().siblings().stream()
                        .filter(sibling -> !sibling.tombstone())
                        .map(sibling -> new Version(row.key(), sibling.dot())))
                .toList();
        sweep(values, loop, next, retry);
    }

    /** A request has at most a page of versions, although keys with siblings have more. */
    private void sweep(List<Version> values, Loop loop, Runnable next, Runnable retry) {
        if (values.isEmpty()) {
            next.run();
            return;
        }
        List<Version> asked = values.subList(0, Math.min(PAGE_ROWS, values.size()));
        Runnable rest = () -> sweep(values.subList(asked.size(), values.size()), loop, next, retry);
        calls.sendProbes(
                ring,
                asked.stream().map(Version::probe).toList(),
                loop,
                result -> result.ifPresentOrElse(
                        deleted -> {
                            ImportRequest.Builder tombstones = ImportRequest.newBuilder()
                                    .setLinkId(ring.link().id());
                            IntStream.range(0, asked.size())
                                    .filter(deleted::get)
                                    .forEach(i ->
                                            tombstones.addRecords(asked.get(i).tombstone()));
                            receiver.accept(
                                    ring,
                                    tombstones.build(),
                                    response -> loop.post(
                                            response.equals(ImportResponse.getDefaultInstance()) ? rest : retry));
                        },
                        retry));
    }
}
