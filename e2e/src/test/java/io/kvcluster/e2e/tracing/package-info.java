/** The node, the operator and the Java client as processes with the OpenTelemetry Java agent, checked by what they export. */
@NullMarked
package io.kvcluster.e2e.tracing;

import org.jspecify.annotations.NullMarked;
