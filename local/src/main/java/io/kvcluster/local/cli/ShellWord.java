package io.kvcluster.local.cli;

import java.util.regex.Pattern;

/** Quotes arguments of commands that the user may paste into a shell. */
final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./~-]+");

    private ShellWord() {}

    /** Returns the value, single-quoted if it contains whitespace or shell metacharacters. */
    static String quote(Object value) {
        String text = value.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
