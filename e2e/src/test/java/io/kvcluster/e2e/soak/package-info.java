/** The test behind {@code make soak}: hours of mixed load, in which no resource may keep growing. */
@NullMarked
package io.kvcluster.e2e.soak;

import org.jspecify.annotations.NullMarked;
