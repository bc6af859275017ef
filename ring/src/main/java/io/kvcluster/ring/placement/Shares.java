package io.kvcluster.ring.placement;

/**
 * Divides a number of replicas among recipients in proportion to their weights, with a floor and a cap for each (water
 * filling). A recipient whose proportional share is out of bounds is fixed at the bound, and the others divide the
 * remainder by weight. Shares are fractional; {@link #down} and {@link #up} round them.
 */
final class Shares {
    private final int[] down;
    private final int[] up;
    /** Numerators of the shares' fractional parts, over a common denominator. */
    private final long[] remainders;
    /** Number of shares that must be rounded up to reach the total. */
    private final int ups;

    private Shares(int[] down, int[] up, long[] remainders, int ups) {
        this.down = down;
        this.up = up;
        this.remainders = remainders;
        this.ups = ups;
    }

    /** @throws IllegalArgumentException unless sum of floors <= total <= sum of caps */
    static Shares divide(int total, int[] weights, int[] floors, int[] caps) {
        if (sum(floors) > total || sum(caps) < total) {
            throw new IllegalArgumentException(
                    "floors " + sum(floors) + " and caps " + sum(caps) + " make it impossible to divide " + total);
        }
        int takers = weights.length;
        int[] settledAt = new int[takers];
        boolean[] settled = new boolean[takers];
        long rest = total;
        boolean again = true;
        while (again) {
            again = false;
            long weight = weightOfUnsettled(weights, settled);
            long excess = excess(rest, weight, weights, floors, caps, settled);
            long restAfter = rest;
            for (int i = 0; i < takers; i++) {
                boolean low = !settled[i] && rest * weights[i] < floors[i] * weight;
                boolean high = !settled[i] && rest * weights[i] > caps[i] * weight;
                if ((low && excess >= 0) || (high && excess <= 0)) {
                    settled[i] = true;
                    settledAt[i] = low ? floors[i] : caps[i];
                    restAfter -= settledAt[i];
                    again = true;
                }
            }
            rest = restAfter;
        }
        return fractions(rest, weights, settled, settledAt);
    }

    /**
     * Returns the amount that clamping to the bounds adds to the proportional shares, multiplied by {@code weight} to
     * stay integral.
     */
    private static long excess(long rest, long weight, int[] weights, int[] floors, int[] caps, boolean[] settled) {
        long excess = 0;
        for (int i = 0; i < weights.length; i++) {
            if (!settled[i]) {
                long plain = rest * weights[i];
                excess += Math.clamp(plain, floors[i] * weight, caps[i] * weight) - plain;
            }
        }
        return excess;
    }

    private static Shares fractions(long rest, int[] weights, boolean[] settled, int[] settledAt) {
        long weight = weightOfUnsettled(weights, settled);
        int[] down = settledAt.clone();
        int[] up = settledAt.clone();
        long[] remainders = new long[down.length];
        long left = rest;
        for (int i = 0; i < down.length; i++) {
            if (!settled[i]) {
                down[i] = (int) (rest * weights[i] / weight);
                remainders[i] = rest * weights[i] % weight;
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
    int down(int taker) {
        return down[taker];
    }

    /** Returns a recipient's fair share, rounded up. */
    int up(int taker) {
        return up[taker];
    }

    /**
     * Returns integer shares that add up to the total. Recipients that already hold more than their rounded-down share
     * are rounded up first, then those with the largest remainder, then those with the lowest index.
     *
     * @param held each recipient's current replica count
     */
    int[] rounded(int[] held) {
        int[] shares = down.clone();
        for (int i = 0; i < ups; i++) {
            int best = -1;
            for (int taker = 0; taker < shares.length; taker++) {
                if (shares[taker] < up[taker] && (best < 0 || before(taker, best, held))) {
                    best = taker;
                }
            }
            shares[best]++;
        }
        return shares;
    }

    private boolean before(int taker, int other, int[] held) {
        boolean holds = held[taker] > down[taker];
        boolean otherHolds = held[other] > down[other];
        return holds == otherHolds ? remainders[taker] > remainders[other] : holds;
    }
}
