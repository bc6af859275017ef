package io.kvcluster.node.storage.index;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.IntPredicate;

/** The addresses of memtable entries. New ones are appended, and merged into the sorted part when the list is read. */
final class SortedAddresses {
    private final IntBinaryOperator order;
    private int[] addresses = new int[8];
    private int size;
    private int sorted;

    SortedAddresses(IntBinaryOperator order) {
        this.order = order;
    }

    void add(int address) {
        if (size == addresses.length) {
            addresses = Arrays.copyOf(addresses, 2 * size);
        }
        addresses[size++] = address;
    }

    SortedAddresses copy() {
        SortedAddresses copy = new SortedAddresses(order);
        copy.addresses = addresses.clone();
        copy.size = size;
        copy.sorted = sorted;
        return copy;
    }

    /** @param included false for the addresses before some point in the order, and true for all others */
    Iterator<Integer> from(IntPredicate included) {
        sort();
        return Arrays.stream(addresses, first(size, included), size).iterator();
    }

    private void sort() {
        if (sorted == size) {
            return;
        }
        List<Integer> added = Arrays.stream(addresses, sorted, size)
                .boxed()
                .sorted(order::applyAsInt)
                .toList();
        int end = sorted;
        for (int i = added.size() - 1; i >= 0; i--) {
            int address = added.get(i);
            int at = first(end, other -> order.applyAsInt(other, address) > 0);
            System.arraycopy(addresses, at, addresses, at + i + 1, end - at);
            addresses[at + i] = address;
            end = at;
        }
        sorted = size;
    }

    private int first(int end, IntPredicate included) {
        int low = 0;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (included.test(addresses[middle])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
