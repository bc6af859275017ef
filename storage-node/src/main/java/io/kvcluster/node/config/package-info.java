/** Reads and validates the node's environment variables. */
@NullMarked
package io.kvcluster.node.config;

import org.jspecify.annotations.NullMarked;
