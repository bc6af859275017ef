/** Label and field selectors, as immutable predicates on JSON objects. */
@NullMarked
package io.kvcluster.kubeapi.select;

import org.jspecify.annotations.NullMarked;
