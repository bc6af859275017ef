package io.kvcluster.node.simulation;

import io.kvcluster.node.seams.SimWorld;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** What all clusters of a run share: the virtual time, the trace, the marks and the first violation. */
final class SimRun {
    /** The first value of {@link #sizeFactor}, for a script with large entries. */
    static final ScopedValue<Integer> SIZE_FACTOR = ScopedValue.newInstance();

    final SimWorld world;
    final Trace trace;
    final Set<Mark> marks = EnumSet.noneOf(Mark.class);
    Optional<String> violation = Optional.empty();

    /** Multiplies the sizes of segments and memtables, for a run with many keys. */
    int sizeFactor = SIZE_FACTOR.orElse(1);

    /** Whether heartbeats and repair have their production intervals, for a run that measures traffic. */
    boolean productionIntervals;

    SimRun(long seed, boolean traced) {
        this.world = new SimWorld(seed);
        this.trace = new Trace(traced, world::nanos);
    }
}
