package io.kvcluster.comparison.watch;

import java.util.SplittableRandom;

/** The keys and the value of the load. */
final class Keys {
    static final String PREFIX = "load/";
    static final int COUNT = 20_000;
    static final byte[] VALUE = new byte[1_024];

    static {
        new SplittableRandom(1).nextBytes(VALUE);
    }

    private Keys() {}

    static String name(int index) {
        return PREFIX + index;
    }

    static int index(String name) {
        return Integer.parseInt(name, PREFIX.length(), name.length(), 10);
    }
}
