package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Consumer;

/**
 * Kubelet components shared by all pod workers.
 *
 * @param kubeletThread queues a task for the kubelet thread
 */
record WorkerContext(
        Launcher launcher,
        Prober prober,
        LogFiles logs,
        ProcessTable processes,
        ObjectCache objects,
        PodEvents events,
        Consumer<Runnable> kubeletThread) {

    /** Records an event for a pod if an API server is connected. */
    @FunctionalInterface
    interface PodEvents {
        void report(ObjectNode pod, boolean normal, String reason, String message);
    }
}
