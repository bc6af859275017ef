/** Scenarios that back up and restore clusters, the checker for their guarantees, and the backup benchmark. */
@NullMarked
package io.kvcluster.e2e.backup;

import org.jspecify.annotations.NullMarked;
