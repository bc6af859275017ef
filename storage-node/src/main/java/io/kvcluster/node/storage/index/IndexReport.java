package io.kvcluster.node.storage.index;

/**
 * The state of one or more indexes.
 *
 * @param full whether an index {@link Index#isFull is full}
 */
public record IndexReport(long fileBytes, int files, boolean full, long heapBytes) {
    public static final IndexReport EMPTY = new IndexReport(0, 0, false, 0);

    public IndexReport plus(IndexReport other) {
        return new IndexReport(
                fileBytes + other.fileBytes, files + other.files, full || other.full, heapBytes + other.heapBytes);
    }
}
