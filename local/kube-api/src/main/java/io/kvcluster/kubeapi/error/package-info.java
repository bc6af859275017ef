/** The refusals of the API server: one exception that carries a Kubernetes Status, and the field errors inside it. */
@NullMarked
package io.kvcluster.kubeapi.error;

import org.jspecify.annotations.NullMarked;
