package io.kvcluster.e2e.testbed;

import java.util.Arrays;
import java.util.Locale;

/**
 * An ability that not every target has. A scenario that needs one carries the matching tag, and {@link Selection} omits
 * it on other targets. Deleting pods, scaling and applying specs work on every target.
 */
public enum Ability {
    /** Kill a node's process with SIGKILL. The kubelet restarts it. */
    KILL_9("every target has it"),
    /** Suspend and resume a node's process. */
    PAUSE("every target has it"),
    /** Stop and start the operator. */
    STOP_OPERATOR("let the tests install the operator"),
    /** Kill the operator's process, which is then restarted. */
    KILL_OPERATOR("set e2e.local.operator=process, or let the tests install the operator"),
    /** Stop and start the API server. Kills and pauses still work while it is down. */
    STOP_API_SERVER("set apiDown, apiUp and kill9 in the FAULTS file"),
    /** Stop all components gracefully, and restart them on their existing data. */
    RESTART_EVERYTHING("local mode only"),
    /** Read the API server's audit log, while the operator runs with the chart's RBAC permissions. */
    READ_AUDIT_LOG("on Kubernetes, set AUDIT_LOG"),
    /** Run kubectl. */
    KUBECTL("set KUBECTL"),
    /** Isolate a node from all other nodes, and reconnect it. Clients may or may not still reach it. */
    PARTITION("set partition and heal in the FAULTS file"),
    /** Drop either the outgoing or the incoming peer traffic of a node. */
    ONE_WAY_PARTITION("set partitionIn, partitionOut and heal in the FAULTS file"),
    /** Delay all traffic between a node and its peers. */
    SLOW_LINK("set slow and heal in the FAULTS file"),
    /** Fill a node's disk, and free it again. */
    FULL_DISK("set fillDisk and freeDisk in the FAULTS file"),
    /** Offset a node's clock. */
    CLOCK_OFFSET("set clock in the FAULTS file"),
    /** Stop a pod's machine, and restart it with its disk. */
    NODE_LOSS("set nodeKill and nodeStart in the FAULTS file"),
    /** Cut the power of machines, so that they lose unsynced writes, and damage the log on a volume. */
    DISK_FAULTS("local mode only"),
    /** Provision a ReadWriteMany volume. */
    SHARED_VOLUME("set SHARED_STORAGE_CLASS"),
    /** Provision volumes that hold no more than their requested size. */
    SIZED_VOLUMES("on Kubernetes, set SIZED_STORAGE_CLASS"),
    /** Run an S3 server on this machine that the pods can reach. */
    S3("set S3_HOST"),
    /** Run a TCP proxy on this machine that the pods can reach. */
    PROXY("set S3_HOST"),
    /** Install further operators with Helm, each in its own namespace. */
    HELM("on Kubernetes, let the tests install the operator"),
    /** Run the chart and the images of the previous release. */
    EARLIER_IMAGES("on Kubernetes, set EARLIER_TAG"),
    /** Run curl in a pod with a projected ServiceAccount token. */
    CURL_POD("on Kubernetes, set CURL_IMAGE"),
    /** Connect to the node ports of a Kubernetes node. */
    NODE_PORT("on Kubernetes, set e2e.nodePortHost"),
    /** Place pods in three zones. */
    THREE_ZONES("label the machines with three zones"),
    /** Saturate the nodes, while the load generator still gets enough CPU time. The tests cannot know this of a Kubernetes. */
    SATURATION("run SUITE=overload, or set e2e.saturation=true"),
    /** Write gigabytes to the volumes. */
    LOCAL_MODE("local mode only");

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
    public static final String NEEDS_SIZED_VOLUMES = "needs-sized-volumes";
    public static final String NEEDS_S3 = "needs-s3";
    public static final String NEEDS_PROXY = "needs-proxy";
    public static final String NEEDS_HELM = "needs-helm";
    public static final String NEEDS_EARLIER_IMAGES = "needs-earlier-images";
    public static final String NEEDS_CURL_POD = "needs-curl-pod";
    public static final String NEEDS_NODE_PORT = "needs-node-port";
    public static final String NEEDS_THREE_ZONES = "needs-three-zones";
    public static final String NEEDS_SATURATION = "needs-saturation";
    public static final String NEEDS_LOCAL_MODE = "needs-local-mode";

    private final String remedy;

    Ability(String remedy) {
        this.remedy = remedy;
    }

    /** @throws IllegalArgumentException if no ability has this label */
    static Ability labelled(String label) {
        return Arrays.stream(values())
                .filter(ability -> ability.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the ability '" + label + "' must be one of "
                        + Arrays.stream(values()).map(Ability::label).toList()));
    }

    public String tag() {
        return "needs-" + label();
    }

    /** Returns the label, and how a target gains the ability. */
    String describe() {
        return label() + " (" + remedy + ")";
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
