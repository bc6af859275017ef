package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Transaction.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a run of scripts reports to the node that has requested it (ADR 55). Each note is a result with {@code found}, after
 * the replies. A run that lacks a key or a listing has neither replies nor effects.
 */
public final class Notes {
    // The kind of a note is the version of its result.
    private static final int MISSING = 0;
    private static final int MISSING_TO_DELETE = 1;
    private static final int UNUSED = 2;
    private static final int PATTERN = 3;
    private static final int DELETED = 4;
    private static final int UNSUPPORTED = 5;
    private static final int LIMIT = 6;

    /** In the order of first use. Maps each key to whether it was only deleted. */
    public final Map<Key, Boolean> missing = new LinkedHashMap<>();

    /** The discovered keys that an incomplete run did not need. */
    public final Set<Key> unused = new LinkedHashSet<>();

    /** The patterns without a listing. */
    public final Set<String> patterns = new LinkedHashSet<>();

    /** The deferred keys that a complete run has deleted. */
    public final Set<Key> deleted = new LinkedHashSet<>();

    /** The commands that a script has called in vain. Only a leader of release 1.0.0 lets it continue and reports them. */
    public final Set<String> unsupported = new LinkedHashSet<>();

    /** Likewise, the first error of a script's command that has exceeded a limit. */
    public @Nullable String limit;

    /** What TIME has returned in a run that lacked a key. */
    public long timeMillis;

    public static Notes of(List<Result> results) {
        Notes notes = new Notes();
        for (Result result : results) {
            if (result.found()) {
                notes.add(result);
            }
        }
        return notes;
    }

    private void add(Result note) {
        timeMillis = note.expiresAtMillis();
        switch ((int) note.version()) {
            case MISSING, MISSING_TO_DELETE -> missing.put(Key.of(note.value()), note.version() == MISSING_TO_DELETE);
            case UNUSED -> unused.add(Key.of(note.value()));
            case PATTERN -> patterns.add(new String(note.value(), ISO_8859_1));
            case DELETED -> deleted.add(Key.of(note.value()));
            case UNSUPPORTED -> unsupported.add(new String(note.value(), ISO_8859_1));
            case LIMIT -> limit = new String(note.value(), ISO_8859_1);
            default -> {}
        }
    }

    public boolean isComplete() {
        return missing.isEmpty() && patterns.isEmpty();
    }

    List<Result> encode() {
        List<Result> results = new ArrayList<>();
        missing.forEach(
                (key, onlyDeleted) -> results.add(note(onlyDeleted ? MISSING_TO_DELETE : MISSING, key.bytes())));
        if (isComplete()) {
            deleted.forEach(key -> results.add(note(DELETED, key.bytes())));
        } else {
            unused.forEach(key -> results.add(note(UNUSED, key.bytes())));
            patterns.forEach(pattern -> results.add(note(PATTERN, pattern.getBytes(ISO_8859_1))));
        }
        return results;
    }

    private Result note(int kind, byte[] value) {
        return new Result(true, value, kind, timeMillis);
    }
}
