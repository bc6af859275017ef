/** Offers a cluster more load than it can serve. */
@NullMarked
package io.kvcluster.e2e.overload;

import org.jspecify.annotations.NullMarked;
