package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Snapshot of a pod with a running process.
 *
 * @param warmingUp whether it is a storage node that serves requests, but is not ready yet
 * @param pod the last known object, which must not be modified
 */
public record RunningPod(
        String namespace,
        String name,
        String address,
        boolean ready,
        boolean warmingUp,
        ObjectNode pod,
        Process process) {}
