/** The production configuration that the chaos suite and the overload tests share, and the detection of crashes. */
@NullMarked
package io.kvcluster.e2e.production;

import org.jspecify.annotations.NullMarked;
