/**
 * Evaluates CEL validation rules ({@code x-kubernetes-validations}), including the Kubernetes CEL libraries for
 * quantities, lists and regular expressions. {@link io.kvcluster.kubeapi.cel.CelRules} is the entry point and is
 * thread-safe.
 */
@NullMarked
package io.kvcluster.kubeapi.cel;

import org.jspecify.annotations.NullMarked;
