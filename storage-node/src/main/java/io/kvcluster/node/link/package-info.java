/** Replication between two linked clusters (ADR 38). */
@NullMarked
package io.kvcluster.node.link;

import org.jspecify.annotations.NullMarked;
