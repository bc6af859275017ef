package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.List;
import java.util.Optional;

/** A page of a partition's keys with their versions, read from the index, or a refusal. */
public sealed interface FoundKeys {
    /** @param next the exclusive start of the next page; empty on the last one. A page may have no keys although more follow. */
    record Page(List<Found> keys, Optional<Key> next) implements FoundKeys {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    record Refused(Refusal why) implements FoundKeys {}

    /**
     * @param greatest the key's highest dot; a replica with a higher one has newer data
     * @param live whether the key has a value that is neither deleted nor expired
     */
    record Found(Key key, Dot greatest, boolean live, ValueType type, long expiresAtMillis) {}

    static Page of(RecordStore.Scan.Page page, long nowMillis) {
        return new Page(
                page.rows().stream()
                        .flatMap(row -> found(row, nowMillis).stream())
                        .toList(),
                page.last()
                        ? Optional.empty()
                        : Optional.of(page.rows().getLast().key()));
    }

    private static Optional<Found> found(IndexRow row, long nowMillis) {
        RecordMeta meta = RecordCodec.decodeMeta(row.meta());
        return meta.greatest()
                .map(dot -> new Found(
                        row.key(),
                        dot,
                        !meta.isDeletedAt(nowMillis),
                        meta.siblings().getFirst().type(),
                        meta.siblings().getFirst().expiryMillis()));
    }
}
