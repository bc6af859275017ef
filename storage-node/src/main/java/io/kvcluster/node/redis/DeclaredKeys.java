package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes scripts that can use only the keys in KEYS, so that a pipeline need not wait for them. It removes the known
 * ways to pass a declared key from the source, and requires that no other way to reach a key remains.
 *
 * <p><b>Must</b>: a script that it does not understand may use any key.
 */
public final class DeclaredKeys {
    private static final String ELEMENT = "KEYS\\[\\d+]";

    /** {@code local key = KEYS[1]}, if no operator continues the expression. */
    private static final Pattern ALIAS = Pattern.compile("\\blocal\\s++(\\w++)\\s*+=\\s*+" + ELEMENT
            + "(?=(?:\\s|--(?!\\[).*+){1,200}+(?!or\\b|and\\b)[a-z]|\\s*+;)");

    /** A call with a literal command, up to the end of its first argument if that is only a name or an element. */
    private static final Pattern CALL =
            Pattern.compile("\\b(?:redis|server)\\.p?call\\(\\s*+(['\"])(\\w++)\\1\\s*+(?:,\\s*+(" + ELEMENT
                    + "|\\w++)\\s*+)?(?=([,)]))");

    private static final Pattern WORD = Pattern.compile(
            "\\b(?:redis|server)\\.(?:error_reply|status_reply|sha1hex|log|replicate_commands|LOG_\\w++)\\b|\\w++");

    /** A longer script takes too long to check, and its own run takes longer than the wait. */
    private static final int MAX_BYTES = 8 << 10;

    private DeclaredKeys() {}

    public static boolean suffice(byte[] source) {
        if (source.length > MAX_BYTES) {
            return false;
        }
        Set<String> aliases = new HashSet<>();
        String rest = ALIAS.matcher(new String(source, ISO_8859_1)).replaceAll(alias -> {
            aliases.add(alias.group(1));
            return " ";
        });
        rest = CALL.matcher(rest).replaceAll(call -> usesOnlyDeclaredKey(call, aliases) ? " " : " redis ");
        aliases.addAll(Arrays.asList("redis", "server", "KEYS", "_G"));
        for (Matcher word = WORD.matcher(rest); word.find(); ) {
            if (aliases.contains(word.group())) {
                return false;
            }
        }
        return true;
    }

    private static boolean usesOnlyDeclaredKey(MatchResult call, Set<String> aliases) {
        RedisCommand command = CommandTable.find(call.group(2).getBytes(ISO_8859_1));
        if (command == null || !command.isPure()) {
            return false;
        }
        String first = call.group(3);
        boolean declared = first != null && (first.startsWith("KEYS[") || aliases.contains(first));
        return switch (command.keys()) {
            case NONE -> true;
            case FIRST -> declared;
            case ALL -> declared && call.group(4).equals(")");
            default -> false;
        };
    }
}
