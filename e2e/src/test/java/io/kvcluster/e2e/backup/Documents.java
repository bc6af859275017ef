package io.kvcluster.e2e.backup;

import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/** Benchmark values: JSON documents of 1 KiB with repeated field names and words, and random IDs and numbers. */
public final class Documents {
    static final int BYTES = 1_024;

    private static final List<String> WORDS =
            List.of("new", "paid", "packed", "shipped", "returned", "standard", "express", "pickup");

    private Documents() {}

    /** Returns the same document for the same index. */
    public static String of(long index) {
        SplittableRandom random = new SplittableRandom(index);
        StringBuilder text =
                new StringBuilder(2 * BYTES).append("{\"order\":").append(index).append(",\"items\":[");
        while (text.length() < BYTES - 150) {
            text.append("{\"id\":\"")
                    .append(new UUID(random.nextLong(), random.nextLong()))
                    .append("\",\"state\":\"")
                    .append(WORDS.get(random.nextInt(WORDS.size())))
                    .append("\",\"cents\":")
                    .append(random.nextInt(100_000))
                    .append(",\"time\":")
                    .append(random.nextLong(1_700_000_000_000L, 1_800_000_000_000L))
                    .append("},");
        }
        text.setLength(text.length() - 1);
        text.append("],\"note\":\"");
        while (text.length() < BYTES - 2) {
            text.append((char) random.nextInt('a', 'z' + 1));
        }
        return text.append("\"}").toString();
    }

    public static String key(long index) {
        return "order/" + index;
    }
}
