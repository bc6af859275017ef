/**
 * Bulk import, export and verification.
 *
 * <p>{@link io.kvcluster.client.bulk.Importer} writes records with bounded concurrency and logs each acknowledgement.
 * {@link io.kvcluster.client.bulk.Verifier} compares that log with the cluster. {@link
 * io.kvcluster.client.bulk.Exporter} writes all keys to a file. Imports and exports can be resumed.
 *
 * <p>One thread runs each job; any thread may read its progress counters.
 */
@NullMarked
package io.kvcluster.client.bulk;

import org.jspecify.annotations.NullMarked;
