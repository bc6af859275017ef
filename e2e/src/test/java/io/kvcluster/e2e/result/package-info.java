/** Records measurements, wall-clock limits and the description of the machine. */
@NullMarked
package io.kvcluster.e2e.result;

import org.jspecify.annotations.NullMarked;
