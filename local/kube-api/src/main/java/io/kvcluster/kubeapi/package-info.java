/**
 * An embedded Kubernetes API server for one machine, for kubectl and for client libraries. Other processes reach it through
 * {@link io.kvcluster.kubeapi.http.ApiServer}, code of the same process through {@link io.kvcluster.kubeapi.resource.Resources}.
 */
@NullMarked
package io.kvcluster.kubeapi;

import org.jspecify.annotations.NullMarked;
