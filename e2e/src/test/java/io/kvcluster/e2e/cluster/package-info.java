/** Accesses a KvCluster as a user does: through its spec and status, and through its nodes' HTTP and gRPC APIs. */
@NullMarked
package io.kvcluster.e2e.cluster;

import org.jspecify.annotations.NullMarked;
