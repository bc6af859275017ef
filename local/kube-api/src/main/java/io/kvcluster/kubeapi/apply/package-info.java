/** Server-side apply: ownership of fields, conflicts, merging, and the removal of fields without an owner. */
@NullMarked
package io.kvcluster.kubeapi.apply;

import org.jspecify.annotations.NullMarked;
