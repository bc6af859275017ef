package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A key and its value.
 *
 * @param ttl the time to live, counted from the write; zero for none
 * @param expiresAt an absolute expiry time, as an alternative to a TTL
 * @param siblings older concurrent values of the same key, newest first
 */
public record Entry(ByteString key, ByteString value, Duration ttl, Optional<Instant> expiresAt, List<Entry> siblings) {
    public Entry {
        siblings = List.copyOf(siblings);
    }

    /** An entry that never expires. */
    public Entry(ByteString key, ByteString value) {
        this(key, value, Duration.ZERO);
    }

    public Entry(ByteString key, ByteString value, Duration ttl) {
        this(key, value, ttl, Optional.empty(), List.of());
    }

    public Entry(ByteString key, ByteString value, Optional<Instant> expiresAt, List<Entry> siblings) {
        this(key, value, Duration.ZERO, expiresAt, siblings);
    }

    /** The values that have not expired at this time, oldest first. */
    public List<Entry> liveValues(Instant now) {
        return Stream.concat(siblings.reversed().stream(), Stream.of(this))
                .filter(each -> each.expiresAt.map(now::isBefore).orElse(true))
                .toList();
    }
}
