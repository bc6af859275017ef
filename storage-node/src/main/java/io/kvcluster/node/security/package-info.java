/** Loads the security volume, and provides TLS for the node's gRPC ports. Callers are checked in {@code access}. */
@NullMarked
package io.kvcluster.node.security;

import org.jspecify.annotations.NullMarked;
