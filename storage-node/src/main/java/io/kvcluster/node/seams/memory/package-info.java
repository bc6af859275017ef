/**
 * The node's memory budget (ADR 43). Code that holds a variable amount of memory charges it to the account of a {@link
 * io.kvcluster.node.seams.memory.MemoryUse}. All classes are thread-safe.
 */
@NullMarked
package io.kvcluster.node.seams.memory;

import org.jspecify.annotations.NullMarked;
