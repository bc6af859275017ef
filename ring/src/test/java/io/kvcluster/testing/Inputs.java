package io.kvcluster.testing;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Generates the inputs of one try of a {@link Property}. Numbers, lengths, bytes and characters favour edge cases and
 * small values. All bounds are inclusive.
 */
public final class Inputs {
    public static final String LETTERS = characters('a', 'z') + characters('A', 'Z');

    /** Includes the surrogates, so a string of these characters can be invalid UTF-16. */
    public static final String ALL_CHARACTERS = characters(Character.MIN_VALUE, Character.MAX_VALUE);

    private final Random random;

    /** One try in ten uses only edge cases, because independent choices would rarely combine several. */
    private final boolean onlyEdgeCases;

    Inputs(long seed) {
        random = new Random(seed);
        onlyEdgeCases = random.nextInt(10) == 0;
    }

    /** Returns the underlying source, for uniform choices. */
    public Random random() {
        return random;
    }

    public long longBetween(long min, long max) {
        int kind = random.nextInt(10);
        if (onlyEdgeCases || kind == 0) {
            long[] edges = LongStream.of(min, min + 1, -2, -1, 0, 1, 2, max - 1, max)
                    .filter(edge -> min <= edge && edge <= max)
                    .distinct()
                    .toArray();
            return edges[random.nextInt(edges.length)];
        }
        long uniform = max < Long.MAX_VALUE
                ? random.nextLong(min, max + 1)
                : min > Long.MIN_VALUE ? random.nextLong(min - 1, max) + 1 : random.nextLong();
        if (kind > 3) {
            return uniform;
        }
        // Makes every order of magnitude equally likely. Uniform values in a wide range are almost never small.
        long origin = Math.clamp(0, min, max);
        long distance = uniform - origin;
        int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.abs(distance) | 1);
        return origin + (distance >> random.nextInt(bits));
    }

    public long anyLong() {
        return longBetween(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public int intBetween(int min, int max) {
        return (int) longBetween(min, max);
    }

    public int anyInt() {
        return intBetween(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    @SafeVarargs
    public final <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    public <T> List<T> list(int minSize, int maxSize, Supplier<T> element) {
        return Stream.generate(element).limit(intBetween(minSize, maxSize)).toList();
    }

    public byte[] bytes(int minLength, int maxLength) {
        byte[] bytes = new byte[intBetween(minLength, maxLength)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) intBetween(Byte.MIN_VALUE, Byte.MAX_VALUE);
        }
        return bytes;
    }

    /** The first and last characters of the alphabet are its edge cases. */
    public String string(String alphabet, int minLength, int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int left = intBetween(minLength, maxLength); left > 0; left--) {
            text.append(alphabet.charAt(intBetween(0, alphabet.length() - 1)));
        }
        return text.toString();
    }

    /** Returns an alphabet for {@link #string}. */
    public static String characters(char first, char last) {
        return new String(IntStream.rangeClosed(first, last).toArray(), 0, last - first + 1);
    }
}
