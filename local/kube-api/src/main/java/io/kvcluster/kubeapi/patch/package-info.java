/** JSON patch, JSON merge patch and strategic merge patch. All are pure functions on JSON trees. */
@NullMarked
package io.kvcluster.kubeapi.patch;

import org.jspecify.annotations.NullMarked;
