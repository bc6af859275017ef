/**
 * Storage for hinted handoff: writes that other stores missed stay in this store's log until they are delivered.
 *
 * <p>{@link io.kvcluster.node.storage.hints.HintLog} is the interface and may be called on any loop. The log loop owns
 * the state. Package {@code repair} decides which writes become hints and when they are replayed.
 */
@NullMarked
package io.kvcluster.node.storage.hints;

import org.jspecify.annotations.NullMarked;
