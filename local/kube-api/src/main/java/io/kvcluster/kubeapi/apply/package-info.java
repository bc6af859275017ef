/**
 * Server-side apply: field ownership, conflict detection, merging, and removal of fields that lose their last owner.
 * {@link io.kvcluster.kubeapi.apply.Ownership} is the entry point. An instance serves one request; ownership is
 * persisted in {@code metadata.managedFields}.
 */
@NullMarked
package io.kvcluster.kubeapi.apply;

import org.jspecify.annotations.NullMarked;
