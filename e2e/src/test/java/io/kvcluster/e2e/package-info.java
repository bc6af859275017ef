/**
 * End-to-end tests of the running product. Scenarios perform user actions, inject faults and check guarantees. They run unchanged on every
 * {@link io.kvcluster.e2e.testbed.Target}.
 */
@NullMarked
package io.kvcluster.e2e;

import org.jspecify.annotations.NullMarked;
