/**
 * Renders lists and watch events as the {@code meta.k8s.io} Tables that kubectl prints. {@link
 * io.kvcluster.kubeapi.table.Tables} is the entry point. All types are stateless or immutable.
 */
@NullMarked
package io.kvcluster.kubeapi.table;

import org.jspecify.annotations.NullMarked;
