package io.kvcluster.node.redis.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;

/**
 * The functions of the library {@code string} that take a pattern, because the native ones cannot be interrupted. An instance
 * serves one call, whose first arguments are the text and the pattern. Each function returns the number of its results.
 */
final class PatternLibrary {
    private final LuaState lua;
    private final LuaReplies values;
    private final ScriptBudget budget;

    /** Not a copy, because a loop over the matches of a long text would be quadratic. */
    private final MemorySegment text;

    private final byte[] pattern;

    PatternLibrary(LuaState lua, LuaReplies values, ScriptBudget budget) {
        this.lua = lua;
        this.values = values;
        this.budget = budget;
        this.text = values.viewArgument(1);
        this.pattern = values.stringArgument(2);
    }

    int find() {
        PatternMatcher matcher = matcher(true);
        boolean plain = (values.hasArgument(4) && lua.toBoolean(4)) || matcher.isLiteral();
        if (!(plain ? matcher.findLiteral(initialPosition()) : matcher.find(initialPosition()))) {
            return pushNil();
        }
        lua.push(matcher.start() + 1);
        lua.push(matcher.end());
        return 2 + pushCaptures(matcher, matcher.captures());
    }

    int match() {
        PatternMatcher matcher = matcher(true);
        return matcher.find(initialPosition()) ? pushCaptures(matcher, Math.max(1, matcher.captures())) : pushNil();
    }

    /**
     * One step of {@code gmatch}, or of {@code gsub} with a function or a table. The further arguments are the offset to start
     * from, and whether {@code ^} is an anchor. The results are the offsets of the match and of its end, and the captures.
     */
    int search() {
        PatternMatcher matcher = matcher(lua.toBoolean(4));
        if (!matcher.find((int) lua.toNumber(3))) {
            return 0;
        }
        lua.push(matcher.start());
        lua.push(matcher.end());
        return 2 + pushCaptures(matcher, Math.max(1, matcher.captures()));
    }

    /** {@code gsub} with a string. */
    int substitute() {
        byte[] template = values.stringArgument(3);
        long limit = values.hasArgument(4) ? (long) values.numberArgument(4) : Long.MAX_VALUE;
        PatternMatcher matcher = matcher(true);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int count = 0;
        int copied = 0;
        int from = 0;
        while (count < limit && (count == 0 || !matcher.isAnchored()) && matcher.find(from)) {
            out.writeBytes(copy(copied, matcher.start()));
            expand(template, matcher, out);
            count++;
            copied = matcher.end();
            from = Math.max(matcher.end(), matcher.start() + 1);
        }
        out.writeBytes(copy(copied, (int) text.byteSize()));
        lua.push(out.toByteArray());
        lua.push(count);
        return 2;
    }

    private void expand(byte[] template, PatternMatcher matcher, ByteArrayOutputStream out) {
        budget.spend(template.length);
        int literals = 0;
        for (int i = 0; i < template.length; i++) {
            boolean escaped = template[i] == '%';
            i += escaped ? 1 : 0;
            int next = i < template.length ? template[i] : 0;
            if (!escaped || !PatternMatcher.isDigit(next)) {
                out.write(next);
                literals++;
            } else if (next == '0') {
                out.writeBytes(copy(matcher.start(), matcher.end()));
            } else {
                out.writeBytes(captureText(matcher, next - '1'));
            }
        }
        values.count(literals);
    }

    private byte[] captureText(PatternMatcher matcher, int index) {
        int start = matcher.captureStart(index);
        int end = matcher.captureEnd(index);
        if (end != PatternMatcher.POSITION) {
            return copy(start, end);
        }
        byte[] digits = Integer.toString(start + 1).getBytes(ISO_8859_1);
        values.count(digits.length);
        return digits;
    }

    private int pushCaptures(PatternMatcher matcher, int count) {
        for (int i = 0; i < count; i++) {
            lua.growStack();
            if (matcher.captureEnd(i) == PatternMatcher.POSITION) {
                lua.push(matcher.captureStart(i) + 1);
            } else {
                lua.push(captureText(matcher, i));
            }
        }
        return count;
    }

    private int pushNil() {
        lua.pushNil();
        return 1;
    }

    private byte[] copy(int start, int end) {
        long length = (long) end - start;
        values.count(length);
        return text.asSlice(start, length).toArray(JAVA_BYTE);
    }

    private PatternMatcher matcher(boolean mayAnchor) {
        return new PatternMatcher(text, pattern, mayAnchor, budget);
    }

    /** The third argument counts from 1, or backwards from the end. */
    private int initialPosition() {
        long given = values.hasArgument(3) ? (long) values.numberArgument(3) : 1;
        return Math.clamp(given < 0 ? text.byteSize() + given : given - 1, 0, (int) text.byteSize());
    }
}
