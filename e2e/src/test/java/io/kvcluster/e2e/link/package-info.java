/** Scenarios for linked clusters, the checker for their guarantees, and the benchmark of stretched and linked clusters. */
@NullMarked
package io.kvcluster.e2e.link;

import org.jspecify.annotations.NullMarked;
