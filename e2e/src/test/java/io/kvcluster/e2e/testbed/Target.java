package io.kvcluster.e2e.testbed;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A Kubernetes API with a running operator, and the means to inject faults. One scenario uses it at a time. */
public interface Target extends AutoCloseable {
    String name();

    Set<Ability> abilities();

    /** Returns a client with administrator access. It becomes invalid after {@link #restartEverything}. */
    KubernetesClient client();

    /**
     * An environment variable that disables the optimizing JIT compiler. Test pods run for only minutes; the compiler
     * used half of their CPU time, competed with the clients, and never paid off.
     */
    Map<String, String> FAST_START_ENV = Map.of("name", "JAVA_OPTS", "value", "-XX:TieredStopAtLevel=1");

    /** Replaces the operator's wait of 10 minutes for clients in a requested CA rotation. */
    Duration CA_ROTATION_CLIENT_WAIT = Duration.ofSeconds(15);

    /** Returns the contents of a kubeconfig for kubectl and Helm. */
    String kubeconfig();

    /** Returns the namespace of the test clusters, which the operator watches. */
    String namespace();

    /** Returns the log of a pod's current or previous process, or empty if the pod is gone. */
    default Optional<String> log(String pod, boolean previous) {
        // The client's getLog would first wait for the pod to become ready.
        return Optional.ofNullable(
                client().raw("/api/v1/namespaces/%s/pods/%s/log?previous=%b".formatted(namespace(), pod, previous)));
    }

    /**
     * Installs another operator, which watches only a new namespace. Closing the result uninstalls it. Empty if the
     * target does not install operators.
     */
    Optional<Target> openSecondNamespace();

    /** Like {@link #openSecondNamespace}, with another installation. Requires {@link Ability#HELM}. */
    Target openNamespace(String suffix, Installation installation);

    /** Runs {@code helm upgrade} on the operator of this namespace. Requires {@link Ability#HELM}. */
    void upgradeOperator(Installation installation);

    /** Returns the name by which pods reach a Service of this namespace, or empty if the target has no DNS. */
    Optional<String> serviceHost(String service);

    /** Returns the zones available to pods. With fewer than two, clusters are created without zones. */
    List<String> zones();

    /** The {@code spec.podTemplate} that pods of this target need. */
    Map<String, Object> podTemplate();

    /** Returns the timeout for pods to be scheduled, start and form a cluster. */
    Duration patience();

    /** Returns the address at which this process reaches a running pod. */
    PodAddress reach(Pod pod);

    /** Returns the names of all pods, including this one, that a fault of this pod's machine affects. */
    Set<String> podsOnSameMachine(String pod);

    /** Kills the pod's process. Returns false if it has none at the moment. */
    boolean kill9(String pod);

    void pause(String pod);

    void resume(String pod);

    /** Isolates the pod's node from its peers until {@link #heal}, even across restarts of the pod. */
    void partition(String pod, Partition how);

    /** Delays each frame between the pod's node and its peers, in both directions, until {@link #heal}. */
    void slowDown(String pod, Duration delay);

    /** Undoes {@link #partition} and {@link #slowDown} for this pod. */
    void heal(String pod);

    /** Fills the pod's disk until {@link #freeDisk}. The disk is full on return, but the node may notice it later. */
    void fillDisk(String pod);

    void freeDisk(String pod);

    /** Offsets the pod's clock from the real time. A negative offset sets it back, and zero restores it. */
    void shiftClock(String pod, Duration offset);

    /** Stops the pod's machine until {@link #startNode} is called for the same pod. Pods may share a machine. */
    void killNode(String pod);

    void startNode(String pod);

    /**
     * Returns the time that clients need to detect a lost machine. It closes no connections, so they notice only after
     * half a second without a response. Zero if the target kills only the process, whose connections the kernel closes.
     */
    Duration lossDetectionTime();

    /** Present if the target has {@link Ability#DISK_FAULTS}. */
    Optional<DiskFaults> diskFaults();

    /** Returns the operator's console and metrics endpoint, or empty if this process cannot reach it. */
    Optional<URI> operatorConsole();

    /** Returns the operator's ready pods, or none if it does not run in a pod. */
    List<Pod> operatorPods();

    /** Returns a second node image for running mixed templates. It may contain the same program. */
    Optional<String> otherNodeImage();

    /** Kills the operator's process. Its supervisor restarts it. */
    void killOperator();

    /** Returns true if the operator appears ready to reconcile. */
    boolean isOperatorReady();

    /** Stops the operator and waits until it has exited. */
    void stopOperator();

    /** Starts the operator without waiting for it to reconcile. */
    void startOperator();

    void stopApiServer();

    /** Starts the API server and waits until it responds. */
    void startApiServer();

    /** Removes the faults that are still active, such as stopped machines and network partitions. */
    void removeFaults();

    /** Gracefully stops and restarts all components. {@link #client} returns a new client afterwards. */
    void restartEverything();

    @Override
    void close();
}
