package io.kvcluster.node.seams.experiment;

/** The active faults and the monotonic time at which they took effect. */
record InForce(Faults faults, long sinceNanos) {}
