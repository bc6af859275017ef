package io.kvcluster.kubeapi.http;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Locates the log file of a pod's container. Each line consists of a timestamp (RFC 3339, UTC), a space and a line of
 * process output. The file may be rotated or truncated while it is being read.
 */
@FunctionalInterface
public interface PodLogs {
    /** For a server without a kubelet. */
    PodLogs NONE = (namespace, pod, previous) -> Optional.empty();

    /**
     * @param previous whether to return the log from before the last restart
     * @return empty if there is no such log
     */
    Optional<Path> file(String namespace, String pod, boolean previous);
}
