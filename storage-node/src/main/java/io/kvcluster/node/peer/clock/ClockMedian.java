package io.kvcluster.node.peer.clock;

import java.util.List;

/**
 * The median of a set of clocks, relative to the local clock. A minority of wrong clocks cannot move it far. For an
 * even number of clocks it is the interval between the two central values.
 *
 * @param lowerMillis lower bound, in milliseconds ahead of the local clock
 * @param upperMillis upper bound, in milliseconds ahead of the local clock
 */
record ClockMedian(long lowerMillis, long upperMillis) {
    /** @param offsets each clock's offset from the local clock, including 0 for the local clock itself */
    static ClockMedian of(List<Long> offsets) {
        List<Long> sorted = offsets.stream().sorted().toList();
        return new ClockMedian(sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() / 2));
    }

    /** Returns the distance from the local clock to the median; positive if the local clock is behind. */
    long distance() {
        return Math.clamp(0L, lowerMillis, upperMillis);
    }

    /**
     * Returns the correction that brings the local clock within {@code margin} of the median.
     *
     * @param previous the previous correction; kept as far as possible while the two central clocks disagree, because
     *     either may be right
     */
    long correction(long previous, long margin) {
        return Math.clamp(isUnambiguous(margin) ? 0 : previous, lowerMillis - margin, upperMillis + margin);
    }

    /** Returns true if the median is known to within the margin on either side. */
    boolean isUnambiguous(long margin) {
        return upperMillis - lowerMillis <= 2 * margin;
    }
}
