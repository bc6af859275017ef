/**
 * Helpers for Jackson JSON trees. Trees passed to or read from the store are shared between threads and must not be
 * modified; copy a tree before changing it.
 */
@NullMarked
package io.kvcluster.kubeapi.json;

import org.jspecify.annotations.NullMarked;
