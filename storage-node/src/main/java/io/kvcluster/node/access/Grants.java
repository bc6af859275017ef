package io.kvcluster.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.Permission;
import java.util.List;
import java.util.stream.Stream;

/**
 * The permissions of one identity, from all of its rules.
 *
 * @param resemblesPattern whether a prefix looks like a glob or a regular expression
 */
record Grants(
        List<KeyRange> read,
        List<KeyRange> write,
        List<KeyRange> undo,
        boolean replicate,
        boolean script,
        boolean admin,
        boolean resemblesPattern) {
    private static final CharMatcher PATTERN_SYNTAX = CharMatcher.anyOf("*?^$%[{");
    private static final List<KeyRange> ALL_KEYS = List.of(KeyRange.withPrefix(new byte[0]));

    /** For the calls that another node relays: reads, also of the archive, and the start of a repair. */
    static final Grants RELAY = new Grants(ALL_KEYS, List.of(), ALL_KEYS, false, false, true, false);

    static Grants of(AccessRule rule) {
        List<Permission> allow = rule.getAllowList();
        // Must: Admin does not include it. Scripts run native code, so no rule allows them without naming them.
        boolean script = allow.contains(Permission.SCRIPT);
        if (allow.contains(Permission.ADMIN)) {
            return new Grants(ALL_KEYS, ALL_KEYS, ALL_KEYS, true, script, true, false);
        }
        List<KeyRange> ranges = rule.getPrefixesCount() == 0
                ? ALL_KEYS
                : rule.getPrefixesList().stream()
                        .map(prefix -> prefix.getBytes(UTF_8))
                        .filter(prefix -> prefix.length <= Limits.KEY_BYTES)
                        .map(KeyRange::withPrefix)
                        .toList();
        return new Grants(
                allow.contains(Permission.READ) ? ranges : List.of(),
                allow.contains(Permission.WRITE) ? ranges : List.of(),
                allow.contains(Permission.UNDO) ? ranges : List.of(),
                allow.contains(Permission.REPLICATE),
                script,
                false,
                rule.getPrefixesList().stream().anyMatch(PATTERN_SYNTAX::matchesAnyOf));
    }

    Grants plus(Grants other) {
        return new Grants(
                Stream.concat(read.stream(), other.read.stream()).toList(),
                Stream.concat(write.stream(), other.write.stream()).toList(),
                Stream.concat(undo.stream(), other.undo.stream()).toList(),
                replicate || other.replicate,
                script || other.script,
                admin || other.admin,
                resemblesPattern || other.resemblesPattern);
    }

    /** @param prefix for Read, Write and Undo, a key, or the prefix of all keys concerned */
    boolean allow(Need need, byte[] prefix) {
        return switch (need) {
            case RULE -> true;
            case READ, READ_FOR_CONDITION, READ_ALL -> covers(read, prefix);
            case WRITE -> covers(write, prefix);
            case UNDO -> admin || (covers(undo, prefix) && covers(read, prefix) && covers(write, prefix));
            case REPLICATE -> replicate;
            case SCRIPT -> script;
            case ADMIN -> admin;
        };
    }

    private static boolean covers(List<KeyRange> ranges, byte[] prefix) {
        for (KeyRange range : ranges) {
            if (range.contains(prefix, 0, prefix.length)) {
                return true;
            }
        }
        return false;
    }
}
