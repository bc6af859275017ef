package io.kvcluster.e2e.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Values from 0 bytes to 1 MiB, which histories and checkers know only by a short label. The label {@code name~size} stands for itself, a
 * zero byte, and incompressible padding up to that size. Any other label is its own value.
 */
public final class SizedValues {
    /** The label of the value without bytes. The empty string means that a key is absent. */
    static final String EMPTY = "(empty)";

    private static final int MAX_BITS = 20;
    private static final int MIN_BITS = 5;
    private static final Pattern PADDED = Pattern.compile("[\\w-]+~(\\d{1,7})");

    private final Set<String> emptied = ConcurrentHashMap.newKeySet();

    /**
     * Returns the label of a client's next put. The sizes cycle through 0, the limit, and each order of magnitude between them. A key gets the
     * empty value at most once, because the checkers need the values of a key to be unique.
     */
    String next(String key, String client, long sequence, Random random) {
        String name = client + "-" + sequence;
        int step = (int) (sequence % MAX_BITS);
        if (step == 0 && emptied.add(key)) {
            return EMPTY;
        }
        if (step == 1) {
            return name + "~" + (1 << MAX_BITS);
        }
        return step < MIN_BITS ? name : name + "~" + random.nextInt(1 << step, 2 << step);
    }

    static ByteString value(String label) {
        Matcher padded = PADDED.matcher(label);
        if (!padded.matches()) {
            return label.equals(EMPTY) ? ByteString.EMPTY : ByteString.copyFromUtf8(label);
        }
        byte[] head = (label + '\0').getBytes(UTF_8);
        byte[] value = new byte[Math.max(head.length, Integer.parseInt(padded.group(1)))];
        new SplittableRandom(label.hashCode()).nextBytes(value);
        System.arraycopy(head, 0, value, 0, head.length);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    /** Verifies every byte. A damaged value gets a label that no client wrote. */
    public static String label(ByteString value) {
        if (value.isEmpty()) {
            return EMPTY;
        }
        int end = 0;
        while (end < value.size() && value.byteAt(end) != 0) {
            end++;
        }
        String label = value.substring(0, end).toStringUtf8();
        return value(label).asReadOnlyByteBuffer().equals(value.asReadOnlyByteBuffer())
                ? label
                : "damaged " + label + " of " + value.size() + " bytes";
    }
}
