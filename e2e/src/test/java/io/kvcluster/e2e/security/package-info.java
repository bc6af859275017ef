/** Scenarios and benchmarks of TLS, authentication and authorization. */
@NullMarked
package io.kvcluster.e2e.security;

import org.jspecify.annotations.NullMarked;
