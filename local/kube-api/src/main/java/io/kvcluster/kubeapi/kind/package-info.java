/**
 * Describes the kinds that the API server serves, both built-in and defined by CRDs. {@link
 * io.kvcluster.kubeapi.kind.Catalog} is an immutable list of {@link io.kvcluster.kubeapi.kind.ResourceKind}s and is
 * replaced when a CRD changes.
 */
@NullMarked
package io.kvcluster.kubeapi.kind;

import org.jspecify.annotations.NullMarked;
