package io.kvcluster.kubeapi.resource;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** Generates UIDs and the random name suffixes for {@code generateName}. */
final class NameGenerator {
    private static final String SUFFIX_LETTERS = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 5;

    private final RandomGenerator random;

    NameGenerator(RandomGenerator random) {
        this.random = random;
    }

    String uid() {
        return new UUID(version4(random.nextLong()), variant2(random.nextLong())).toString();
    }

    private static long version4(long bits) {
        return bits & 0xFFFF_FFFF_FFFF_0FFFL | 0x4000L;
    }

    private static long variant2(long bits) {
        return bits & 0x3FFF_FFFF_FFFF_FFFFL | 0x8000_0000_0000_0000L;
    }

    String suffix() {
        StringBuilder suffix = new StringBuilder();
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(SUFFIX_LETTERS.charAt(random.nextInt(SUFFIX_LETTERS.length())));
        }
        return suffix.toString();
    }
}
