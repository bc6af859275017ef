/**
 * Minimal versions of the Kubernetes controllers: StatefulSets, PVCs, scheduling, endpoints, disruption budgets,
 * quotas, namespaces, CRD cleanup, event expiry and garbage collection.
 *
 * <p>{@link io.kvcluster.local.controllers.Controllers} runs all controllers on one thread after every change and at
 * least once per second. Controllers are level-triggered: each compares the actual objects with the desired state and
 * writes only the difference.
 */
@NullMarked
package io.kvcluster.local.controllers;

import org.jspecify.annotations.NullMarked;
