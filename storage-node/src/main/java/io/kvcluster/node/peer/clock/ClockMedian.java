package io.kvcluster.node.peer.clock;

import java.util.List;

/**
 * Where the middle of some clocks lies, as seen from one of them: a clock that is wrong does not move it. Of an odd number it is one
 * clock's, of an even number anywhere between two.
 *
 * @param least,greatest milliseconds ahead of the own clock
 */
record ClockMedian(long least, long greatest) {
    /** @param offsets of all clocks to the own one, that one's 0 among them */
    static ClockMedian of(List<Long> offsets) {
        List<Long> sorted = offsets.stream().sorted().toList();
        return new ClockMedian(sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() / 2));
    }

    /** How far the own clock is from it; positive when the own one is behind. */
    long distance() {
        return Math.clamp(0L, least, greatest);
    }

    /**
     * What to add to the own clock, so that it is at most {@code margin} from the median.
     *
     * @param before what was added until now: kept as far as possible while the two clocks in the middle differ, for nobody knows then
     *     which of them is right
     */
    long correction(long before, long margin) {
        return Math.clamp(isClear(margin) ? 0 : before, least - margin, greatest + margin);
    }

    /** It is known but for the margin, to either side. */
    boolean isClear(long margin) {
        return greatest - least <= 2 * margin;
    }
}
