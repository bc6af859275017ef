/**
 * Structural schemas of custom and built-in kinds, with defaulting, pruning and validation. {@link
 * io.kvcluster.kubeapi.schema.Schema} is immutable and shared between threads. Validation messages match those of
 * kube-apiserver.
 */
@NullMarked
package io.kvcluster.kubeapi.schema;

import org.jspecify.annotations.NullMarked;
