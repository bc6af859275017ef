/** Operations on objects: create, update, patch, delete, status and scale, with the checks of the real API server. */
@NullMarked
package io.kvcluster.kubeapi.resource;

import org.jspecify.annotations.NullMarked;
