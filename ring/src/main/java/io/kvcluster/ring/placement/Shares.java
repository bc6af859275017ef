package io.kvcluster.ring.placement;

/**
 * Divides a number of replicas among recipients in proportion to their weights, with a floor and a cap for each (water
 * filling). A recipient whose proportional share is out of bounds is fixed at the bound, and the others divide the
 * remainder by weight. Shares are fractional; {@link #roundedDown} and {@link #roundedUp} round them.
 */
final class Shares {
    private final int[] roundedDown;
    private final int[] roundedUp;
    /** Numerators of the shares' fractional parts, over a common denominator. */
    private final long[] remainders;
    /** Number of shares that must be rounded up to reach the total. */
    private final int roundUpCount;

    private Shares(int[] roundedDown, int[] roundedUp, long[] remainders, int roundUpCount) {
        this.roundedDown = roundedDown;
        this.roundedUp = roundedUp;
        this.remainders = remainders;
        this.roundUpCount = roundUpCount;
    }

    /** @throws IllegalArgumentException unless sum of floors <= total <= sum of caps */
    static Shares divide(int total, int[] weights, int[] floors, int[] caps) {
        if (sum(floors) > total || sum(caps) < total) {
            throw new IllegalArgumentException(
                    "floors " + sum(floors) + " and caps " + sum(caps) + " make it impossible to divide " + total);
        }
        int recipients = weights.length;
        int[] settledAt = new int[recipients];
        boolean[] settled = new boolean[recipients];
        long remaining = total;
        boolean again = true;
        while (again) {
            again = false;
            long weight = weightOfUnsettled(weights, settled);
            long excess = excess(remaining, weight, weights, floors, caps, settled);
            long restAfter = remaining;
            for (int i = 0; i < recipients; i++) {
                boolean low = !settled[i] && remaining * weights[i] < floors[i] * weight;
                boolean high = !settled[i] && remaining * weights[i] > caps[i] * weight;
                if ((low && excess >= 0) || (high && excess <= 0)) {
                    settled[i] = true;
                    settledAt[i] = low ? floors[i] : caps[i];
                    restAfter -= settledAt[i];
                    again = true;
                }
            }
            remaining = restAfter;
        }
        return fractions(remaining, weights, settled, settledAt);
    }

    /**
     * Returns the amount that clamping to the bounds adds to the proportional shares, multiplied by {@code weight} to
     * stay integral.
     */
    private static long excess(
            long remaining, long weight, int[] weights, int[] floors, int[] caps, boolean[] settled) {
        long excess = 0;
        for (int i = 0; i < weights.length; i++) {
            if (!settled[i]) {
                long plain = remaining * weights[i];
                excess += Math.clamp(plain, floors[i] * weight, caps[i] * weight) - plain;
            }
        }
        return excess;
    }

    private static Shares fractions(long remaining, int[] weights, boolean[] settled, int[] settledAt) {
        long weight = weightOfUnsettled(weights, settled);
        int[] down = settledAt.clone();
        int[] up = settledAt.clone();
        long[] remainders = new long[down.length];
        long left = remaining;
        for (int i = 0; i < down.length; i++) {
            if (!settled[i]) {
                down[i] = (int) (remaining * weights[i] / weight);
                remainders[i] = remaining * weights[i] % weight;
                up[i] = remainders[i] == 0 ? down[i] : down[i] + 1;
                left -= down[i];
            }
        }
        return new Shares(down, up, remainders, Math.toIntExact(left));
    }

    private static long weightOfUnsettled(int[] weights, boolean[] settled) {
        long weight = 0;
        for (int i = 0; i < weights.length; i++) {
            weight += settled[i] ? 0 : weights[i];
        }
        return weight;
    }

    private static long sum(int[] values) {
        long sum = 0;
        for (int value : values) {
            sum += value;
        }
        return sum;
    }

    /** Returns a recipient's fair share, rounded down. */
    int roundedDown(int recipient) {
        return roundedDown[recipient];
    }

    /** Returns a recipient's fair share, rounded up. */
    int roundedUp(int recipient) {
        return roundedUp[recipient];
    }

    /**
     * Returns integer shares that add up to the total. Recipients that already hold more than their rounded-down share
     * are rounded up first, then those with the largest remainder, then those with the lowest index.
     *
     * @param held each recipient's current replica count
     */
    int[] rounded(int[] held) {
        int[] shares = roundedDown.clone();
        for (int i = 0; i < roundUpCount; i++) {
            int best = -1;
            for (int recipient = 0; recipient < shares.length; recipient++) {
                if (shares[recipient] < roundedUp[recipient] && (best < 0 || roundsUpBefore(recipient, best, held))) {
                    best = recipient;
                }
            }
            shares[best]++;
        }
        return shares;
    }

    private boolean roundsUpBefore(int recipient, int other, int[] held) {
        boolean holds = held[recipient] > roundedDown[recipient];
        boolean otherHolds = held[other] > roundedDown[other];
        return holds == otherHolds ? remainders[recipient] > remainders[other] : holds;
    }
}
