package io.kvcluster.client.cli.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.regex.Pattern;

/** Recognizes a lock by its value and its TTL, because no record is marked as one (ADR 57). */
final class Locks {
    /** The longest TTL of a lock is 24 hours. The rest allows for a difference between a version and the node's clock. */
    private static final Duration MAX_TTL = Duration.ofHours(25);

    private static final int INSPECTED_BYTES = 128;
    private static final String UUID = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    /** The ID of the Java client or of the HTTP recipe, and optionally a space before the holder's description. */
    private static final Pattern ID = Pattern.compile("(" + UUID + "|[0-9a-f]{32})( |\\z)");

    /** A Redisson lock counts the acquisitions in the field CLIENT:THREAD. A read-write lock also has the field mode. */
    private static final Pattern REDISSON_FIELD = Pattern.compile("\\[\"" + UUID + ":\\d+(:write)?\",\"\\d+\"]");

    private Locks() {}

    static boolean isLock(KeyValue value) {
        if (value.expiresAt().isEmpty()) {
            return false;
        }
        String start = value.bytes()
                .substring(0, Math.min(value.bytes().size(), INSPECTED_BYTES))
                .toString(ISO_8859_1);
        return switch (value.type()) {
            case STRING ->
                ID.matcher(start).lookingAt()
                        && value.expiresAt()
                                .get()
                                .isBefore(Difference.timeOf(value.version()).plus(MAX_TTL));
            case HASH -> REDISSON_FIELD.matcher(start).find();
            case SET -> false;
        };
    }
}
