/** Generates client load during faults, records every operation, and computes statistics from the history. */
@NullMarked
package io.kvcluster.e2e.traffic;

import org.jspecify.annotations.NullMarked;
