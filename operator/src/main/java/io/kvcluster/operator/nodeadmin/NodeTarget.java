package io.kvcluster.operator.nodeadmin;

/**
 * Identifies a node's pod. A recreated pod has a new UID and is a different target, so earlier reports do not apply to
 * it.
 *
 * @param address the pod's current IP address
 */
public record NodeTarget(String pod, String uid, String address) {}
