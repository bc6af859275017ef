/** Support for the benchmarks that run in local mode. */
@NullMarked
package io.kvcluster.e2e.bench;

import org.jspecify.annotations.NullMarked;
