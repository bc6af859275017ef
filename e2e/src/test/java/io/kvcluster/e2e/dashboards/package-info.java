/** Checks that the chart's dashboards and alerts use existing metrics, and that a real Prometheus can evaluate their queries. */
@NullMarked
package io.kvcluster.e2e.dashboards;

import org.jspecify.annotations.NullMarked;
