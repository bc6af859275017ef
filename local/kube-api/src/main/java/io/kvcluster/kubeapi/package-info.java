/**
 * An embedded Kubernetes API server for one machine, compatible with kubectl and client libraries. It has no dependency
 * on the rest of kvcluster.
 *
 * <p>Other processes connect through {@link io.kvcluster.kubeapi.http.ApiServer}. Code in the same process uses {@link
 * io.kvcluster.kubeapi.resource.Resources}. All reads and writes are serialized on the thread of {@link
 * io.kvcluster.kubeapi.store.ObjectStore}.
 *
 * <p>Most error messages reproduce those of kube-apiserver, and a conformance test compares them with recorded
 * responses. Do not reword them.
 */
@NullMarked
package io.kvcluster.kubeapi;

import org.jspecify.annotations.NullMarked;
