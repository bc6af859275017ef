/**
 * Replication between two linked clusters (ADR 38). {@link io.kvcluster.node.link.Links} is the entry point.
 *
 * <ul>
 * <li>{@code LinkConnection} repeats the handshake, and {@code HandshakeRules} evaluates it.
 * <li>{@code Sender} runs a change feed and passes its records to {@code SendQueue}. {@code SynchronousWrites} sends a
 *     record without the feed.
 * <li>{@code Receiver} routes each incoming record to a replica, where {@code ImportWrite} stores it on a majority.
 * <li>{@code Checkpoints} holds the progress in both directions, which limits the watermark. {@code CheckpointGossip}
 *     passes it to the other replicas.
 * </ul>
 */
@NullMarked
package io.kvcluster.node.link;

import org.jspecify.annotations.NullMarked;
