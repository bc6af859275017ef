package io.kvcluster.node.storage.index;

import com.google.common.collect.AbstractIterator;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges sorted sources. For a key that several sources have, it yields only the row of the first. */
final class MergedRows extends AbstractIterator<Row> {
    private final List<Iterator<Row>> sources;
    private final @Nullable Row[] heads;

    /** @param sources newest first */
    MergedRows(List<Iterator<Row>> sources) {
        this.sources = sources;
        this.heads = new Row[sources.size()];
        for (int i = 0; i < heads.length; i++) {
            advance(i);
        }
    }

    private void advance(int source) {
        heads[source] = sources.get(source).hasNext() ? sources.get(source).next() : null;
    }

    @Override
    protected @Nullable Row computeNext() {
        Row least = null;
        int source = -1;
        for (int i = 0; i < heads.length; i++) {
            Row head = heads[i];
            if (head == null) {
                continue;
            }
            int order = least == null ? -1 : Arrays.compareUnsigned(head.key(), least.key());
            if (order < 0) {
                least = head;
                source = i;
            } else if (order == 0) {
                advance(i);
            }
        }
        if (least == null) {
            return endOfData();
        }
        advance(source);
        return least;
    }
}
