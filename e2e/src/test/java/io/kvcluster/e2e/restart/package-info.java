/**
 * The benchmark of starts and restarts. It uses only those parts of the harness that release fe2e5f74 has, so that a copy of this package can
 * measure that release.
 */
@NullMarked
package io.kvcluster.e2e.restart;

import org.jspecify.annotations.NullMarked;
