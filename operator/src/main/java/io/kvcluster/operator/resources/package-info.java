/**
 * Builds the desired Kubernetes objects of a cluster, with one class and a pure {@code desired(…)} method per kind.
 * {@link io.kvcluster.operator.resources.Names} and {@link io.kvcluster.operator.resources.Labels} define their names
 * and labels. This package makes no API calls.
 */
@NullMarked
package io.kvcluster.operator.resources;

import org.jspecify.annotations.NullMarked;
