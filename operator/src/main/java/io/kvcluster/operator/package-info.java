/**
 * The Kubernetes operator. It reconciles each {@code KvCluster} into storage pods, volumes and a ring.
 *
 * <p>{@link io.kvcluster.operator.OperatorMain} is the entry point, {@link io.kvcluster.operator.OperatorConfig} holds
 * the settings, and {@link io.kvcluster.operator.Operator} wires the packages together. The other classes implement
 * leader election: several operator replicas may run, but only the lease holder writes.
 */
@NullMarked
package io.kvcluster.operator;

import org.jspecify.annotations.NullMarked;
