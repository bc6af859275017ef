package io.kvcluster.node.warmup;

import java.util.SplittableRandom;

/** Chooses the keys and values of one client. A quarter of the keys are new, and the others were returned recently. */
final class Keys {
    private static final int RECENT = 16;
    private static final int MAX_VALUE_BITS = 11;

    private final String prefix;
    private final SplittableRandom random;
    private int newest = RECENT;

    Keys(int client) {
        prefix = ScratchSecurity.PREFIX + client + "/";
        random = new SplittableRandom(client);
    }

    /** @param group keeps keys apart that must not be mixed, such as those of Raft and those of quorums */
    String next(String group) {
        if (oneIn(4)) {
            return prefix(group) + ++newest;
        }
        return prefix(group) + (newest - random.nextInt(RECENT));
    }

    String prefix(String group) {
        return prefix + group + "/";
    }

    /** Returns between 1 and 2,048 letters, and mostly few. */
    String value() {
        return "v".repeat(1 + random.nextInt(1 << random.nextInt(3, MAX_VALUE_BITS + 1)));
    }

    /** Returns a text that is unique, such as an idempotency key. */
    String unique() {
        return Long.toHexString(random.nextLong());
    }

    boolean oneIn(int choices) {
        return random.nextInt(choices) == 0;
    }
}
