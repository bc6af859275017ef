package io.kvcluster.e2e.testbed;

import java.util.Locale;

/**
 * An ability that not every target has. A scenario that needs one carries the matching tag. The build excludes
 * unsupported tags through {@code test.groups.excluded}, and a scenario that is selected anyway fails. Deleting pods,
 * scaling and applying specs work on every target.
 */
public enum Ability {
    /** Kill a node's process with SIGKILL. The kubelet restarts it. */
    KILL_9,
    /** Suspend and resume a node's process. */
    PAUSE,
    /** Stop and start the operator. */
    STOP_OPERATOR,
    /** Kill the operator's process, which is then restarted. */
    KILL_OPERATOR,
    /** Stop and start the API server. Kills and pauses still work while it is down. */
    STOP_API_SERVER,
    /** Stop all components gracefully, and restart them on their existing data. */
    RESTART_EVERYTHING,
    /** Read the API server's audit log, while the operator runs with the chart's RBAC permissions. */
    READ_AUDIT_LOG,
    /** Run kubectl. */
    KUBECTL,
    /** Isolate a node from all other nodes, and reconnect it. Clients may or may not still reach it. */
    PARTITION,
    /** Drop either the outgoing or the incoming peer traffic of a node. */
    ONE_WAY_PARTITION,
    /** Delay all traffic between a node and its peers. */
    SLOW_LINK,
    /** Fill a node's disk, and free it again. */
    FULL_DISK,
    /** Offset a node's clock. */
    CLOCK_OFFSET,
    /** Stop a pod's machine, and restart it with its disk. */
    NODE_LOSS,
    /** Cut the power of machines, so that they lose unsynced writes, and damage the log on a volume. */
    DISK_FAULTS,
    /** Provision a ReadWriteMany volume. */
    SHARED_VOLUME,
    /** Run an S3 server on this machine that the pods can reach. */
    S3,
    /** Run a TCP proxy on this machine that the pods can reach. */
    PROXY,
    /** Install further operators with Helm, each in its own namespace. */
    HELM,
    /** Run the chart and the images of release b0fcee6. */
    EARLIER_IMAGES,
    /** Run curl in a pod with a projected ServiceAccount token. */
    CURL_POD;

    public static final String NEEDS_KILL_9 = "needs-kill-9";
    public static final String NEEDS_PAUSE = "needs-pause";
    public static final String NEEDS_STOP_OPERATOR = "needs-stop-operator";
    public static final String NEEDS_KILL_OPERATOR = "needs-kill-operator";
    public static final String NEEDS_STOP_API_SERVER = "needs-stop-api-server";
    public static final String NEEDS_RESTART_EVERYTHING = "needs-restart-everything";
    public static final String NEEDS_READ_AUDIT_LOG = "needs-read-audit-log";
    public static final String NEEDS_KUBECTL = "needs-kubectl";
    public static final String NEEDS_PARTITION = "needs-partition";
    public static final String NEEDS_ONE_WAY_PARTITION = "needs-one-way-partition";
    public static final String NEEDS_SLOW_LINK = "needs-slow-link";
    public static final String NEEDS_FULL_DISK = "needs-full-disk";
    public static final String NEEDS_CLOCK_OFFSET = "needs-clock-offset";
    public static final String NEEDS_NODE_LOSS = "needs-node-loss";
    public static final String NEEDS_DISK_FAULTS = "needs-disk-faults";
    public static final String NEEDS_SHARED_VOLUME = "needs-shared-volume";
    public static final String NEEDS_S3 = "needs-s3";
    public static final String NEEDS_PROXY = "needs-proxy";
    public static final String NEEDS_HELM = "needs-helm";
    public static final String NEEDS_EARLIER_IMAGES = "needs-earlier-images";
    public static final String NEEDS_CURL_POD = "needs-curl-pod";

    public String tag() {
        return "needs-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
