package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.Invariant;

/**
 * CLOCK eviction (Corbató 1968), an approximation of LRU: evicts the oldest entry that was not used since it was last
 * examined. A hit only sets a flag. It changes no references between old objects and so causes no work for the garbage
 * collector.
 */
final class SecondChance<S extends SecondChance.Slot> {
    /** Base class of cache entries. An entry belongs to at most one ring. */
    static class Slot {
        private Slot before = this;
        private Slot after = this;
        private boolean used;

        /** Records a hit, which protects the entry from one eviction. */
        final void use() {
            used = true;
        }
    }

    private final Slot head = new Slot();
    private int size;

    void add(S slot) {
        Slot added = slot; // the links are private to Slot and not accessible through S
        added.before = head.before;
        added.after = head;
        head.before.after = added;
        head.before = added;
        size++;
    }

    void remove(S slot) {
        unlink(slot);
    }

    private void unlink(Slot slot) {
        size--;
        slot.before.after = slot.after;
        slot.after.before = slot.before;
        slot.before = slot;
        slot.after = slot;
    }

    /** Removes and returns the next entry to evict. The ring must not be empty. */
    @SuppressWarnings("unchecked") // only instances of S are added
    S evict() {
        Invariant.check(size > 0, "cannot evict from an empty cache");
        while (head.after.used) {
            S spared = (S) head.after;
            ((Slot) spared).used = false;
            unlink(spared);
            add(spared);
        }
        S evicted = (S) head.after;
        unlink(evicted);
        return evicted;
    }
}
