package io.kvcluster.comparison.watch;

import java.util.Locale;

/** The Markdown text of one part of the results page. */
final class Section {
    private final StringBuilder text = new StringBuilder();

    Section add(String format, Object... arguments) {
        text.append(String.format(Locale.ROOT, format, arguments));
        return this;
    }

    static String verdict(boolean met) {
        return met ? "met" : "**missed**";
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
