/**
 * Parsers for the input of {@code kv import} and {@code kv batch}.
 *
 * <p>{@link io.kvcluster.client.records.RecordSource#open} builds a pipeline: {@link
 * io.kvcluster.client.records.InputBytes} decompresses the file, {@link io.kvcluster.client.records.InputText} decodes
 * it, and a JSON, CSV or Debian reader produces records. A {@link io.kvcluster.client.records.RecordSchema} interprets the
 * fields of each record.
 *
 * <p>Data that cannot be stored is rejected unless the user chooses to ignore it. Errors name the line, the value and
 * the fix. The readers are not thread-safe.
 */
@NullMarked
package io.kvcluster.client.records;

import org.jspecify.annotations.NullMarked;
