/** The end-to-end scenarios, one per class, and their helpers. */
@NullMarked
package io.kvcluster.e2e.scenario;

import org.jspecify.annotations.NullMarked;
