package io.kvcluster.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a session that await a response, indexed by ID. The lower 32 bits of an ID are the slot, and the
 * upper 32 bits are a sequence number, so a late response does not match a reused slot. The table grows with the number
 * of requests, which the client limits. Not thread-safe.
 */
final class PendingRequests {
    private @Nullable PendingRequest[] slots = new @Nullable PendingRequest[64];
    private int[] sequences = new int[64];
    private int[] free = new int[64];
    private int freeCount;
    private int slotCount;
    private int lastSequence;

    /** Adds a request and returns its ID, which is never 0. */
    long add(PendingRequest request) {
        int slot = freeCount > 0 ? free[--freeCount] : newSlot();
        lastSequence = lastSequence == Integer.MAX_VALUE ? 1 : lastSequence + 1;
        slots[slot] = request;
        sequences[slot] = lastSequence;
        return ((long) lastSequence << Integer.SIZE) | slot;
    }

    private int newSlot() {
        if (slotCount == slots.length) {
            slots = Arrays.copyOf(slots, 2 * slotCount);
            sequences = Arrays.copyOf(sequences, 2 * slotCount);
            free = Arrays.copyOf(free, 2 * slotCount);
        }
        return slotCount++;
    }

    @Nullable PendingRequest remove(long id) {
        int slot = (int) id;
        if (slot < 0 || slot >= slotCount || sequences[slot] != (int) (id >>> Integer.SIZE)) {
            return null;
        }
        return take(slot);
    }

    private @Nullable PendingRequest take(int slot) {
        PendingRequest request = slots[slot];
        if (request != null) {
            slots[slot] = null;
            free[freeCount++] = slot;
        }
        return request;
    }

    boolean isEmpty() {
        return freeCount == slotCount;
    }

    void removeExpired(long now, Consumer<PendingRequest> each) {
        removeIf(request -> request.deadline - now <= 0, each);
    }

    void removeAll(Consumer<PendingRequest> each) {
        removeIf(request -> true, each);
    }

    /** Removes all matching requests before invoking any callback, because callbacks may add requests. */
    private void removeIf(Predicate<PendingRequest> which, Consumer<PendingRequest> each) {
        List<PendingRequest> taken = new ArrayList<>();
        for (int slot = 0; slot < slotCount; slot++) {
            PendingRequest request = slots[slot];
            if (request != null && which.test(request)) {
                slots[slot] = null;
                free[freeCount++] = slot;
                taken.add(request);
            }
        }
        taken.forEach(each);
    }
}
