/**
 * Certificates, the stages of peer TLS and the access rules of a cluster.
 *
 * <p>{@link io.kvcluster.operator.security.SecurityController} runs before each reconciliation, whatever the cluster's
 * state. It collects a {@code Situation}, applies one write that {@code SecurityPlanner} proposes, and plans again. Every
 * write is safe on its own, so the operator may stop between any two.
 *
 * <p>Each step is recorded before it reaches the nodes: a CA rotation in the Secret NAME-ca, and the stage of peer TLS on
 * the StatefulSets. A lost Secret NAME-node can therefore be rebuilt so that it is compatible with every pod.
 *
 * <p>Secrets do not pass through {@code Step}, {@code ObjectDiff} or the informers, and no error of the API server is
 * quoted, so their content cannot reach a log, an event or the status.
 */
@NullMarked
package io.kvcluster.operator.security;

import org.jspecify.annotations.NullMarked;
