/** All objects, owned by one thread: a journal on disk, revisions, and the history that watches read. */
@NullMarked
package io.kvcluster.kubeapi.store;

import org.jspecify.annotations.NullMarked;
