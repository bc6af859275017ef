package io.kvcluster.node.peer.clock;

import java.util.List;

/**
 * The median of a set of clocks, relative to the local clock. A minority of wrong clocks cannot move it far. For an
 * even number of clocks it is the interval between the two central values.
 *
 * @param least lower bound, in milliseconds ahead of the local clock
 * @param greatest upper bound, in milliseconds ahead of the local clock
 */
record ClockMedian(long least, long greatest) {
    /** @param offsets each clock's offset from the local clock, including 0 for the local clock itself */
    static ClockMedian of(List<Long> offsets) {
        List<Long> sorted = offsets.stream().sorted().toList();
        return new ClockMedian(sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() / 2));
    }

    /** Returns the distance from the local clock to the median; positive if the local clock is behind. */
    long distance() {
        return Math.clamp(0L, least, greatest);
    }

    /**
     * Returns the correction that brings the local clock within {@code margin} of the median.
     *
     * @param before the previous correction; kept as far as possible while the two central clocks disagree, because
     *     either may be right
     */
    long correction(long before, long margin) {
        return Math.clamp(isClear(margin) ? 0 : before, least - margin, greatest + margin);
    }

    /** Returns true if the median is known to within the margin on either side. */
    boolean isClear(long margin) {
        return greatest - least <= 2 * margin;
    }
}
