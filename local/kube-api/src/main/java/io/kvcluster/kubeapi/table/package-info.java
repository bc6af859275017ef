/** The Table form of lists and watches that kubectl prints. */
@NullMarked
package io.kvcluster.kubeapi.table;

import org.jspecify.annotations.NullMarked;
