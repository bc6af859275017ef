/**
 * API errors. {@link io.kvcluster.kubeapi.error.ApiError} carries a Kubernetes Status, and {@link
 * io.kvcluster.kubeapi.error.FieldError} describes one invalid field. The messages match those of kube-apiserver.
 */
@NullMarked
package io.kvcluster.kubeapi.error;

import org.jspecify.annotations.NullMarked;
