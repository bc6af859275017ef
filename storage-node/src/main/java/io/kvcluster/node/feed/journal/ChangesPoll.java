package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.proto.feed.ChangesRequest;
import io.kvcluster.proto.feed.ChangesResponse;
import io.kvcluster.proto.feed.PartitionChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One {@link ChangesRequest}. Each loop with a requested partition has a {@link LoopPoll}. When one of them wakes, all read
 * their journals, and the last to finish responds. Thread-safe.
 */
final class ChangesPoll {
    private static final int OVERHEAD_BYTES = 512;
    private static final int BYTES_PER_PARTITION = 32;

    private final JournalService.Setup setup;
    private final ParkedPolls.FeedId feedId;
    private final long epoch;
    private final ChangesRequest request;
    private final KeyRange range;
    private final Consumer<@Nullable ChangesResponse> done;
    private final ByteBudget parkingMemory;
    private final List<LoopPoll> parts = new ArrayList<>();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicInteger unfinished = new AtomicInteger();

    /** In request order. Each part writes its own elements before it decrements {@link #unfinished}. */
    private final PartitionChanges[] results;

    private volatile long reservedBytes;

    /** @param epoch the requester's ring epoch */
    ChangesPoll(
            JournalService.Setup setup,
            ByteBudget parkingMemory,
            String from,
            long epoch,
            ChangesRequest request,
            Consumer<@Nullable ChangesResponse> done)
            throws MalformedMessageException {
        validate(request, setup.replicas().size());
        this.setup = setup;
        this.parkingMemory = parkingMemory;
        this.feedId = new ParkedPolls.FeedId(from, request.getFeedId());
        this.epoch = epoch;
        this.request = request;
        this.range = FeedMessages.decode(request.getRange());
        this.done = done;
        this.results = new PartitionChanges[request.getPartitionsCount()];
    }

    private static void validate(ChangesRequest request, int partitions) throws MalformedMessageException {
        int count = request.getPartitionsCount();
        boolean valid = count > 0 && count == request.getPositionsCount();
        for (int i = 0; valid && i < count; i++) {
            int lowest = i == 0 ? 0 : request.getPartitions(i - 1) + 1;
            valid = request.getPartitions(i) >= lowest && request.getPartitions(i) < partitions;
        }
        if (!valid) {
            throw new MalformedMessageException(
                    "a poll must have ascending partitions below " + partitions + ", each with one position");
        }
    }

    void start(List<LoopJournal> journals) {
        for (int loop = 0; loop < journals.size(); loop++) {
            int[] indexes = indexesOf(loop, journals.size());
            if (indexes.length > 0) {
                parts.add(new LoopPoll(this, journals.get(loop), indexes));
            }
        }
        unfinished.set(parts.size());
        long bytes = OVERHEAD_BYTES + range.prefix().length + (long) BYTES_PER_PARTITION * results.length;
        if (request.getWaitMillis() != 0 && parkingMemory.tryReserve(bytes)) {
            reservedBytes = bytes;
            parts.forEach(part -> part.loop().post(part::park));
        } else {
            wake();
        }
    }

    /** The positions in the request of the loop's partitions. */
    private int[] indexesOf(int loop, int loops) {
        int[] indexes = new int[results.length];
        int count = 0;
        for (int i = 0; i < results.length; i++) {
            if (request.getPartitions(i) % loops == loop) {
                indexes[count++] = i;
            }
        }
        return Arrays.copyOf(indexes, count);
    }

    /** Ends the wait. The reads are posted, so that they include the other changes of the current group commit. */
    void wake() {
        if (awake.compareAndSet(false, true)) {
            parkingMemory.release(reservedBytes);
            parts.forEach(part -> part.loop().post(part::collect));
        }
    }

    void setResult(int index, PartitionChanges result) {
        results[index] = result;
    }

    void onPartFinished() {
        if (unfinished.decrementAndGet() == 0) {
            done.accept(ChangesResponse.newBuilder()
                    .addAllPartitions(Arrays.asList(results))
                    .build());
        }
    }

    /** Each loop gets an equal share of the response, so that none can starve the others. */
    int maxBytesPerPart() {
        return JournalService.pageBytes(request.getMaxBytes()) / parts.size();
    }

    JournalService.Setup setup() {
        return setup;
    }

    ParkedPolls.FeedId feedId() {
        return feedId;
    }

    long epoch() {
        return epoch;
    }

    ChangesRequest request() {
        return request;
    }

    KeyRange range() {
        return range;
    }
}
