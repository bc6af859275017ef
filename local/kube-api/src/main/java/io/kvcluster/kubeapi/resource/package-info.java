/**
 * Operations on API objects (create, update, patch, delete, evict, status and scale), validated as by kube-apiserver.
 *
 * <p>{@link io.kvcluster.kubeapi.resource.Resources} is the thread-safe entry point. Each write is committed in one
 * transaction on the store thread. Admission webhooks are called outside that thread.
 */
@NullMarked
package io.kvcluster.kubeapi.resource;

import org.jspecify.annotations.NullMarked;
