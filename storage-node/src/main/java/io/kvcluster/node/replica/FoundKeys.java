package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.index.Row;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.List;
import java.util.Optional;

/** A page of what a partition's copy knows of its keys, from the index alone, or why there is none. */
public sealed interface FoundKeys {
    /** @param last no key follows */
    record Page(List<Found> keys, boolean last) implements FoundKeys {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    record Refused(Refusal why) implements FoundKeys {}

    /**
     * One key.
     *
     * @param greatest of its dots: a replica with a greater one knows better
     * @param live it has a value that is neither deleted nor expired
     */
    record Found(Key key, Dot greatest, boolean live) {}

    static Page of(RecordStore.Scan.Page page, long nowMillis) {
        return new Page(
                page.rows().stream()
                        .flatMap(row -> found(row, nowMillis).stream())
                        .toList(),
                page.last());
    }

    private static Optional<Found> found(Row row, long nowMillis) {
        RecordMeta meta = RecordCodec.decodeMeta(row.meta());
        boolean live = meta.siblings().stream()
                .anyMatch(sibling ->
                        !sibling.tombstone() && (sibling.expiryMillis() == 0 || sibling.expiryMillis() > nowMillis));
        return meta.greatest().map(dot -> new Found(row.key(), dot, live));
    }
}
