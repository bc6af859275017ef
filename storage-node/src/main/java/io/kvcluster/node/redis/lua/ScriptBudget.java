package io.kvcluster.node.redis.lua;

import java.util.function.BooleanSupplier;

/**
 * Counts the computation of one run: the script's own instructions, and the steps of everything that it calls. A step takes
 * a few nanoseconds. Each method throws {@link ScriptLimitException} if the run must end.
 */
final class ScriptBudget {
    private static final long INSTRUCTIONS = 10_000_000;
    private static final long STEPS = 200_000_000;
    private static final int STEPS_PER_POLL = 256;
    private static final int STEPS_PER_INSTRUCTION = 4;
    private static final int STEPS_PER_VALUE = 16;
    private static final int BYTES_PER_STEP = 8;

    private final BooleanSupplier cancelled;
    private long instructions;
    private long steps;
    private long nextPoll = STEPS_PER_POLL;

    ScriptBudget(BooleanSupplier cancelled) {
        this.cancelled = cancelled;
    }

    /** @param ofScript false for those of the sandbox's library functions */
    void spendInstructions(int count, boolean ofScript) {
        instructions += ofScript ? count : 0;
        steps += ofScript ? 0 : (long) STEPS_PER_INSTRUCTION * count;
        check();
    }

    /** For a value of this length that passes between Lua and Java. */
    void spendOnValue(long bytes) {
        spend(STEPS_PER_VALUE + bytes / BYTES_PER_STEP);
    }

    /** For bytes that are copied or compared. */
    void spendOnBytes(long bytes) {
        spend(bytes / BYTES_PER_STEP);
    }

    void spend(long count) {
        steps += count;
        if (steps >= nextPoll) {
            check();
            nextPoll = steps + STEPS_PER_POLL;
        }
    }

    void check() {
        if (cancelled.getAsBoolean()) {
            throw new ScriptLimitException("did not end before the deadline");
        }
        if (instructions > INSTRUCTIONS) {
            throw new ScriptLimitException("runs more than the limit of " + INSTRUCTIONS + " instructions");
        }
        if (steps > STEPS) {
            throw new ScriptLimitException("takes more than the limit of " + STEPS
                    + " steps to match patterns, copy strings and run library functions");
        }
    }
}
