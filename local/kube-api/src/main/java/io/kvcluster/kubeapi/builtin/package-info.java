/**
 * The built-in kinds. Each is one entry in {@link io.kvcluster.kubeapi.builtin.BuiltInKinds}; the treatment of its
 * objects beyond their schema is a {@link io.kvcluster.kubeapi.kind.KindStrategy} beside it.
 */
@NullMarked
package io.kvcluster.kubeapi.builtin;

import org.jspecify.annotations.NullMarked;
