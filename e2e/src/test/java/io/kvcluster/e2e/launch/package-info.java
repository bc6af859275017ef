/** The shell scripts that build and start the programs: the Makefile, the entrypoints of the images, and {@code bin/kv}. */
@NullMarked
package io.kvcluster.e2e.launch;

import org.jspecify.annotations.NullMarked;
