/** Label and field selectors. */
@NullMarked
package io.kvcluster.kubeapi.select;

import org.jspecify.annotations.NullMarked;
