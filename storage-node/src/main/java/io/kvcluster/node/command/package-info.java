/**
 * The node's core value types: keys, client commands, outcomes, consistency levels and limits. They are immutable and
 * depend only on the JDK. Package {@code wire} encodes commands, and package {@code coordinator} executes them.
 */
@NullMarked
package io.kvcluster.node.command;

import org.jspecify.annotations.NullMarked;
