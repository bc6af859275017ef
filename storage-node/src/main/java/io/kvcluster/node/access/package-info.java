/**
 * Authentication and authorization of clients, the audit log, and the other gates that a client request passes.
 *
 * <p>A transport passes the {@link io.kvcluster.node.access.Evidence} of each call to
 * {@link io.kvcluster.node.access.AccessControl} and receives a {@link io.kvcluster.node.access.Caller}. It checks the
 * endpoint's {@link io.kvcluster.node.access.Requirement}, and reaches keys only through a
 * {@link io.kvcluster.node.access.KeyAccess}. Every check uses the current rules.
 */
@NullMarked
package io.kvcluster.node.access;

import org.jspecify.annotations.NullMarked;
