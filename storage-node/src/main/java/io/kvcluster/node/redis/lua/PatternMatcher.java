package io.kvcluster.node.redis.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.kvcluster.node.redis.ReplyException;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;

/**
 * Matches a pattern of Lua 5.1 by backtracking, and counts its steps. As in Lua, a malformed item is an error only when a
 * match reaches it. Positions start at 0.
 */
final class PatternMatcher {
    /** The end of a capture that only marks its position. */
    static final int POSITION = -2;

    private static final int OPEN = -1;
    private static final int NO_MATCH = -1;
    private static final int MAX_CAPTURES = 32;
    private static final long STEPS_PER_ITEM = 4;
    private static final long STEPS_PER_BYTE = 2;

    /** Each capture and each repeated or optional item takes a level of the Java stack. */
    private static final int MAX_DEPTH = 4_096;

    private final MemorySegment text;
    private final int textEnd;
    private final byte[] pattern;
    private final int patternEnd;
    private final boolean anchored;
    private final ScriptBudget budget;
    private final int[] captureStarts = new int[MAX_CAPTURES];
    private final int[] captureEnds = new int[MAX_CAPTURES];
    private int captures;
    private int start;
    private int end;

    /**
     * @param pattern ends at its first zero byte
     * @param mayAnchor false if a leading {@code ^} stands for itself
     */
    PatternMatcher(MemorySegment text, byte[] pattern, boolean mayAnchor, ScriptBudget budget) {
        int length = 0;
        while (length < pattern.length && pattern[length] != 0) {
            length++;
        }
        this.text = text;
        this.textEnd = (int) text.byteSize();
        this.pattern = pattern;
        this.patternEnd = length;
        this.anchored = mayAnchor && length > 0 && pattern[0] == '^';
        this.budget = budget;
    }

    /** Whether it has no character with a special meaning. */
    boolean isLiteral() {
        for (int item = 0; item < patternEnd; item++) {
            if ("^$*+?.([%-".indexOf(pattern[item]) >= 0) {
                return false;
            }
        }
        return true;
    }

    boolean isAnchored() {
        return anchored;
    }

    /** Finds the first match at or after this position. */
    boolean find(int from) {
        for (start = from; start <= (anchored ? Math.min(from, textEnd) : textEnd); start++) {
            captures = 0;
            end = match(start, anchored ? 1 : 0, 0);
            if (end != NO_MATCH) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #find}, but each byte of the pattern stands for itself. */
    boolean findLiteral(int from) {
        for (start = from; start <= textEnd - pattern.length; start++) {
            int equal = 0;
            while (equal < pattern.length && textAt(start + equal) == (pattern[equal] & 0xff)) {
                equal++;
            }
            budget.spend(STEPS_PER_BYTE * (1 + equal));
            if (equal == pattern.length) {
                end = start + equal;
                return true;
            }
        }
        return false;
    }

    int start() {
        return start;
    }

    /** The position after the match. */
    int end() {
        return end;
    }

    int captures() {
        return captures;
    }

    /** In a pattern without captures, the first one is the whole match. */
    int captureStart(int index) {
        return index < captures ? captureStarts[index] : start;
    }

    /** Returns the position after the capture, or {@link #POSITION}. */
    int captureEnd(int index) {
        if (index >= Math.max(1, captures)) {
            throw new ReplyException("invalid capture index");
        }
        if (index < captures && captureEnds[index] == OPEN) {
            throw new ReplyException("unfinished capture");
        }
        return index < captures ? captureEnds[index] : end;
    }

    /** Returns the position after the text that the items from {@code firstItem} on match. */
    private int match(int from, int firstItem, int depth) {
        if (depth > MAX_DEPTH) {
            throw new ScriptLimitException(
                    "matches a pattern with more than the limit of " + MAX_DEPTH + " captures and repetitions");
        }
        int at = from;
        int item = firstItem;
        while (at != NO_MATCH) {
            budget.spend(STEPS_PER_ITEM);
            int first = patternAt(item);
            int escaped = first == '%' ? patternAt(item + 1) : 0;
            if (item == patternEnd) {
                return at;
            } else if (first == '(') {
                return openCapture(at, item, depth + 1);
            } else if (first == ')') {
                return closeCapture(at, item, depth + 1);
            } else if (first == '$' && item + 1 == patternEnd) {
                return at == textEnd ? at : NO_MATCH;
            } else if (escaped == 'b') {
                at = matchBalanced(at, patternAt(item + 2), patternAt(item + 3));
                item += 4;
            } else if (escaped == 'f') {
                at = isFrontier(at, item + 2) ? at : NO_MATCH;
                item = classEnd(item + 2);
            } else if (isDigit(escaped)) {
                at = matchCapture(at, escaped - '1');
                item += 2;
            } else {
                int next = classEnd(item);
                int suffix = patternAt(next);
                if (suffix == '-') {
                    return matchShortest(at, item, next, depth + 1);
                }
                if (suffix == '*' || suffix == '+' || suffix == '?') {
                    return matchLongest(at, item, next, depth + 1);
                }
                at = acceptsAt(at, item, next) ? at + 1 : NO_MATCH;
                item = next;
            }
        }
        return NO_MATCH;
    }

    private int matchLongest(int from, int item, int suffix, int depth) {
        int least = pattern[suffix] == '+' ? from + 1 : from;
        int most = pattern[suffix] == '?' ? from + 1 : textEnd;
        int at = from;
        while (at < most && acceptsAt(at, item, suffix)) {
            at++;
        }
        int found = NO_MATCH;
        for (; found == NO_MATCH && at >= least; at--) {
            found = match(at, suffix + 1, depth);
        }
        return found;
    }

    private int matchShortest(int from, int item, int suffix, int depth) {
        for (int at = from; ; at++) {
            int found = match(at, suffix + 1, depth);
            if (found != NO_MATCH || !acceptsAt(at, item, suffix)) {
                return found;
            }
        }
    }

    private int openCapture(int at, int item, int depth) {
        if (captures == MAX_CAPTURES) {
            throw new ReplyException("too many captures");
        }
        boolean empty = patternAt(item + 1) == ')';
        captureStarts[captures] = at;
        captureEnds[captures++] = empty ? POSITION : OPEN;
        int found = match(at, item + (empty ? 2 : 1), depth);
        captures -= found == NO_MATCH ? 1 : 0;
        return found;
    }

    private int closeCapture(int at, int item, int depth) {
        int innermost = captures - 1;
        while (innermost >= 0 && captureEnds[innermost] != OPEN) {
            innermost--;
        }
        if (innermost < 0) {
            throw new ReplyException("invalid pattern capture");
        }
        captureEnds[innermost] = at;
        int found = match(at, item + 1, depth);
        captureEnds[innermost] = found == NO_MATCH ? OPEN : at;
        return found;
    }

    private int matchCapture(int at, int index) {
        if (index < 0 || index >= captures || captureEnds[index] == OPEN) {
            throw new ReplyException("invalid capture index");
        }
        int length = captureEnds[index] - captureStarts[index];
        if (captureEnds[index] == POSITION || length > textEnd - at) {
            return NO_MATCH;
        }
        long difference =
                MemorySegment.mismatch(text, captureStarts[index], captureEnds[index], text, at, (long) at + length);
        budget.spendOnBytes(difference < 0 ? length : difference);
        return difference < 0 ? at + length : NO_MATCH;
    }

    private int matchBalanced(int from, int opening, int closing) {
        if (closing == 0) {
            throw new ReplyException("unbalanced pattern");
        }
        if (textAt(from) != opening) {
            return NO_MATCH;
        }
        int open = 1;
        int at = from + 1;
        for (; open > 0 && at < textEnd; at++) {
            int next = textAt(at);
            open += next == closing ? -1 : next == opening ? 1 : 0;
        }
        budget.spend(STEPS_PER_BYTE * (at - from));
        return open == 0 ? at : NO_MATCH;
    }

    private boolean isFrontier(int at, int set) {
        if (patternAt(set) != '[') {
            throw new ReplyException("missing '[' after '%f' in pattern");
        }
        int next = classEnd(set);
        return !accepts(textAt(at - 1), set, next) && accepts(textAt(at), set, next);
    }

    /** Returns the position after the character class that starts here. */
    private int classEnd(int item) {
        if (pattern[item] == '%' && item + 1 == patternEnd) {
            throw new ReplyException("malformed pattern (ends with '%')");
        }
        if (pattern[item] != '[') {
            return item + (pattern[item] == '%' ? 2 : 1);
        }
        // The first member may be a closing bracket.
        int member = patternAt(item + 1) == '^' ? item + 2 : item + 1;
        do {
            if (member >= patternEnd) {
                throw new ReplyException("malformed pattern (missing ']')");
            }
            member += pattern[member] == '%' ? 2 : 1;
        } while (patternAt(member) != ']');
        budget.spend((long) member - item);
        return member + 1;
    }

    private boolean acceptsAt(int at, int item, int next) {
        return at < textEnd && accepts(textAt(at), item, next);
    }

    /** Whether the class from {@code item} to before {@code next} has the character. */
    private boolean accepts(int character, int item, int next) {
        budget.spend(STEPS_PER_BYTE + next - item);
        return switch (pattern[item]) {
            case '.' -> true;
            case '%' -> isInClass(character, patternAt(item + 1));
            case '[' ->
                pattern[item + 1] == '^'
                        ? !isInSet(character, item + 2, next - 1)
                        : isInSet(character, item + 1, next - 1);
            default -> patternAt(item) == character;
        };
    }

    private boolean isInSet(int character, int firstMember, int bracket) {
        boolean found = false;
        for (int member = firstMember; !found && member < bracket; ) {
            if (pattern[member] == '%') {
                found = isInClass(character, patternAt(member + 1));
                member += 2;
            } else if (member + 2 < bracket && pattern[member + 1] == '-') {
                found = patternAt(member) <= character && character <= patternAt(member + 2);
                member += 3;
            } else {
                found = patternAt(member++) == character;
            }
        }
        return found;
    }

    /** The classes are those of the C locale. Any other name stands for itself. */
    private static boolean isInClass(int character, int name) {
        boolean complement = isUpper(name);
        return switch (complement ? name - 'A' + 'a' : name) {
            case 'a' -> complement != isLetter(character);
            case 'c' -> complement != (character < ' ' || character == 0x7f);
            case 'd' -> complement != isDigit(character);
            case 'l' -> complement != (isLetter(character) && !isUpper(character));
            case 'p' -> complement != (character > ' ' && character < 0x7f && !isInClass(character, 'w'));
            case 's' -> complement != (character == ' ' || (character >= '\t' && character <= '\r'));
            case 'u' -> complement != isUpper(character);
            case 'w' -> complement != (isLetter(character) || isDigit(character));
            case 'x' -> complement != HexFormat.isHexDigit(character);
            case 'z' -> complement != (character == 0);
            default -> character == name;
        };
    }

    static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private static boolean isUpper(int character) {
        return character >= 'A' && character <= 'Z';
    }

    private static boolean isLetter(int character) {
        return isUpper(character) || (character >= 'a' && character <= 'z');
    }

    /** Zero beyond the end. */
    private int patternAt(int item) {
        return item < patternEnd ? pattern[item] & 0xff : 0;
    }

    /** Zero beyond either end. */
    private int textAt(int at) {
        return at >= 0 && at < textEnd ? text.get(JAVA_BYTE, at) & 0xff : 0;
    }
}
