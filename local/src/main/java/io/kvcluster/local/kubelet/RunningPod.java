package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** Snapshot of a pod with a running process. {@code pod} is the last known object and must not be modified. */
public record RunningPod(
        String namespace, String name, String address, boolean ready, ObjectNode pod, Process process) {}
