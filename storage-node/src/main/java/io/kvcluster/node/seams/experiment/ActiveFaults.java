package io.kvcluster.node.seams.experiment;

/** The active faults and the monotonic time at which they took effect. */
record ActiveFaults(Faults faults, long sinceNanos) {}
