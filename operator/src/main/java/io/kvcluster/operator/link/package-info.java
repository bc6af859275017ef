/**
 * Decides how the ring's link and read-only flag follow the spec (ADR 38). The operators of two linked clusters never
 * communicate. Each derives its rings from the reports of its own nodes.
 *
 * <p>{@link io.kvcluster.operator.link.LinkPlan} chooses the next action. Settings that a link forbids are held by
 * {@link io.kvcluster.operator.observation.HeldSettings}.
 */
@NullMarked
package io.kvcluster.operator.link;

import org.jspecify.annotations.NullMarked;
