/** The evidence by which a node detects that its volume was rolled back (ADR 44). */
@NullMarked
package io.kvcluster.node.history;

import org.jspecify.annotations.NullMarked;
