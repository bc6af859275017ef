/**
 * The built-in kinds. Each kind is one entry in {@link io.kvcluster.kubeapi.builtin.BuiltInKinds}. Behaviour that its
 * schema cannot express is in a stateless {@link io.kvcluster.kubeapi.kind.KindStrategy}, which runs on the store
 * thread.
 */
@NullMarked
package io.kvcluster.kubeapi.builtin;

import org.jspecify.annotations.NullMarked;
