/** The shell scripts that start the programs: the entrypoints of the images, and {@code bin/kv}. */
@NullMarked
package io.kvcluster.e2e.launch;

import org.jspecify.annotations.NullMarked;
