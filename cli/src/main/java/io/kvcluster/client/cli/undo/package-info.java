/**
 * {@code kv undo} (ADR 57). {@code ArchiveReader} downloads the {@code EarlierState} of a key or a prefix. {@code Undo} passes each key to
 * {@code KeyUndo}, which compares it with the cluster and writes it back.
 */
@NullMarked
package io.kvcluster.client.cli.undo;

import org.jspecify.annotations.NullMarked;
