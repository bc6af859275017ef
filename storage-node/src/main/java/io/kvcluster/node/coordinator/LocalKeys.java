package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.FoundKeys;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.peer.Dot;
import io.kvcluster.proto.peer.FoundKey;
import io.kvcluster.proto.peer.KeysAnswer;
import io.kvcluster.proto.peer.KeysQuestion;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the first keys with a prefix across all local replicas. Each loop scans one partition per task and keeps at
 * most one page.
 */
final class LocalKeys {
    private static final int MAX_ROWS_PER_SCAN = 128;
    private static final int SPARE_ROWS = 8;

    /** The heap that a found key takes besides its bytes. */
    static final int KEY_OVERHEAD_BYTES = 160;

    /** Reserved for a page in advance. Longer keys are charged when they are found. */
    static final long USUAL_PAGE_BYTES = Limits.KEYS_PER_PAGE * (KEY_OVERHEAD_BYTES + 64L);

    private final List<PartitionReplica> replicas;
    private final List<Loop> loops;
    private final Supplier<@Nullable Ring> rings;
    private final ListingBarrier barrier;
    private final MemoryAccount account;

    LocalKeys(
            List<PartitionReplica> replicas,
            List<Loop> loops,
            Supplier<@Nullable Ring> rings,
            ListingBarrier barrier,
            MemoryAccount account) {
        this.account = account;
        this.barrier = barrier;
        this.replicas = replicas;
        this.loops = loops;
        this.rings = rings;
    }

    void register(RequestTable table) {
        table.registerNodeService(
                BodyCase.KEYS_QUESTION,
                request -> find(
                        request.message().getKeysQuestion(),
                        request.epoch(),
                        response -> request.respond(
                                PeerMessage.newBuilder().setEpoch(epoch()).setKeysAnswer(response)),
                        () -> request.reject(Refusal.OVERLOADED)));
    }

    private long epoch() {
        Ring ring = rings.get();
        return ring == null ? 0 : ring.epoch();
    }

    /**
     * Thread-safe. {@code done} runs on a loop, or immediately if this node's ring is too old.
     *
     * @param epoch the requester's ring epoch; partitions that changed since are omitted
     * @param overloaded runs instead of {@code done} if there is no memory for the keys
     */
    void find(KeysQuestion request, long epoch, Consumer<KeysAnswer> done, Runnable overloaded) {
        if (epoch() < epoch) {
            done.accept(KeysAnswer.getDefaultInstance());
            return;
        }
        Loop first = loops.getFirst();
        // Above the priority of searches, which hold memory while they wait for this scan.
        first.post(() -> account.queue()
                .acquire(
                        Math.min(loops.size() * USUAL_PAGE_BYTES, account.max() / 8),
                        Priority.NORMAL,
                        MemoryQueue.waitNanos(Long.MAX_VALUE),
                        first,
                        lease -> {
                            if (lease == null) {
                                overloaded.run();
                            } else {
                                scan(request, epoch, lease, done, overloaded);
                            }
                        }));
    }

    private void scan(
            KeysQuestion request, long epoch, MemoryLease memory, Consumer<KeysAnswer> done, Runnable overloaded) {
        List<LoopScan> parts = new ArrayList<>();
        for (int loop = 0; loop < loops.size(); loop++) {
            parts.add(new LoopScan(loop, request, epoch, memory));
        }
        AtomicInteger working = new AtomicInteger(parts.size());
        Runnable ended = () -> {
            if (working.decrementAndGet() == 0) {
                memory.close();
                if (parts.stream().anyMatch(part -> part.outOfMemory)) {
                    overloaded.run();
                } else {
                    done.accept(joined(parts, limit(request)));
                }
            }
        };
        parts.forEach(part -> part.next(ended));
    }

    private static int limit(KeysQuestion request) {
        return Math.clamp(Integer.toUnsignedLong(request.getLimit()), 1, Limits.KEYS_PER_PAGE);
    }

    private static KeysAnswer joined(List<LoopScan> parts, int limit) {
        TreeMap<Key, FoundKeys.Found> all = new TreeMap<>();
        KeysAnswer.Builder response = KeysAnswer.newBuilder();
        boolean last = true;
        for (LoopScan part : parts) {
            all.putAll(part.found);
            response.addAllPartitions(part.covered).addAllLedPartitions(part.led);
            last &= !part.more;
        }
        parts.stream()
                .filter(part -> part.more)
                .forEach(part -> all.tailMap(part.found.lastKey(), false).clear());
        long bytes = 0;
        for (FoundKeys.Found found : all.values()) {
            bytes += found.key().bytes().length;
            if (response.getKeysCount() == limit
                    || (bytes > Limits.KEYS_PER_PAGE_BYTES && response.getKeysCount() > 0)) {
                last = false;
                break;
            }
            response.addKeys(encode(found));
        }
        return response.setLast(last).build();
    }

    private static FoundKey encode(FoundKeys.Found found) {
        return FoundKey.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(found.key().bytes()))
                .setGreatest(Dot.newBuilder()
                        .setHlc(found.greatest().hlc())
                        .setStore(found.greatest().actor().storeId()))
                .setLive(found.live())
                .setExpiresAtMillis(found.expiresAtMillis())
                .setValueType(ValueTypes.encode(found.type()))
                .build();
    }

    /** The scan of one loop's partitions. Confined to that loop until it ends. */
    private final class LoopScan {
        private final Loop loop;
        private final KeyRange range;
        private final Optional<Key> from;
        private final int limit;
        private final long epoch;

        /**
         * The page ends after this many keys of the first partition. Keys are hashed to partitions, so it is almost always full by
         * then, and far fewer keys are read only to be dropped again.
         */
        private final int perPartition;

        private final TreeMap<Key, FoundKeys.Found> found = new TreeMap<>();
        private final List<Integer> covered = new ArrayList<>();
        private final List<Integer> led = new ArrayList<>();
        private final MemoryLease memory;
        private long reservedBytes;
        private long keyBytes;
        private boolean outOfMemory;
        private boolean more;
        private int partition;

        LoopScan(int loop, KeysQuestion question, long epoch, MemoryLease memory) {
            this.memory = memory;
            this.reservedBytes = memory.bytes() / loops.size();
            this.loop = loops.get(loop);
            this.partition = loop;
            this.range = KeyRange.withPrefix(question.getPrefix().toByteArray());
            this.limit = limit(question);
            this.epoch = epoch;
            this.perPartition =
                    limit == Limits.KEYS_PER_PAGE ? 3 * limit / 2 / replicas.size() + SPARE_ROWS : Integer.MAX_VALUE;
            this.from = question.getAfter().isEmpty()
                    ? Optional.empty()
                    : Optional.of(Key.of(question.getAfter().toByteArray()));
        }

        void next(Runnable ended) {
            long missing = keyBytes + (long) KEY_OVERHEAD_BYTES * found.size() - reservedBytes;
            if (missing > 0) {
                outOfMemory = !memory.tryAdd(missing, Priority.HIGH);
                reservedBytes += missing;
            }
            if (outOfMemory) {
                found.clear();
            }
            boolean taken = !outOfMemory
                    && partition < replicas.size()
                    && loop.offer(() -> barrier.await(partition, includes -> {
                        if (includes != ListingBarrier.Includes.UNKNOWN && scan(replicas.get(partition))) {
                            covered.add(partition);
                            if (includes == ListingBarrier.Includes.ALL_COMMITTED) {
                                led.add(partition);
                            }
                        }
                        partition += loops.size();
                        next(ended);
                    }));
            if (!taken) {
                // Finished, or the mailbox is full. Unscanned partitions are not reported as covered.
                ended.run();
            }
        }

        /** Returns false if the replica refused the scan. */
        private boolean scan(PartitionReplica replica) {
            Optional<Key> after = from;
            // Keys are hashed to partitions, so the n-th partition contributes about one n-th of the page so far.
            int rows = Math.min(2 * limit / (covered.size() + 1) + 2, MAX_ROWS_PER_SCAN);
            rows = Math.min(rows, perPartition);
            for (int kept = 0; ; ) {
                if (!(replica.find(range, after, rows, epoch) instanceof FoundKeys.Page page)) {
                    return false;
                }
                for (FoundKeys.Found key : page.keys()) {
                    if (!keep(key)) {
                        return true;
                    }
                    if (++kept == perPartition && covered.isEmpty()) {
                        more = true;
                        return true;
                    }
                }
                if (page.next().isEmpty()) {
                    return true;
                }
                after = page.next();
            }
        }

        /** Returns false if neither this key nor any later one belongs to the page. */
        private boolean keep(FoundKeys.Found key) {
            byte[] bytes = key.key().bytes();
            // Once a key was dropped, no later one may join the page.
            if ((more || found.size() == limit) && found.lastKey().compareTo(key.key()) < 0) {
                more = true;
                return false;
            }
            found.put(key.key(), key);
            keyBytes += bytes.length;
            // One key beyond the size limit remains, so that the joined page ends before any key that was dropped.
            while (found.size() > limit || keyBytes - found.lastKey().bytes().length > Limits.KEYS_PER_PAGE_BYTES) {
                more = true;
                keyBytes -= found.pollLastEntry().getKey().bytes().length;
            }
            return true;
        }
    }
}
