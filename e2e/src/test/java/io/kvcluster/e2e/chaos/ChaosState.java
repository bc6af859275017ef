package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The state that the lanes share. A lane that needs several locks acquires them in declaration order.
 *
 * <p>Replication factor 3 tolerates only one faulty replica per partition. A lane that breaks or restarts a node
 * therefore holds {@link #nodes} from before the fault until all nodes have recovered.
 */
final class ChaosState {
    /** The polling interval. Each poll sends two requests to each of up to six nodes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The time limit of a node's warm-up, which a wait for a restarted pod must include. */
    static final Duration WARM_UP = Duration.ofSeconds(Settings.number("warmUp", 120));

    final Target target;
    final Cluster cluster;
    final ClusterHealth health;
    final ProgressLine progress;
    private final List<FaultKind> kinds;
    private final Duration length;
    private final Duration maxLength;
    private final long beginNanos = System.nanoTime();

    private final ReentrantLock operator = new ReentrantLock(true);
    private final ReentrantLock nodes = new ReentrantLock(true);
    /** A lane holds the read lock while it needs the API server, and the write lock while it stops the API server. */
    private final ReentrantReadWriteLock api = new ReentrantReadWriteLock(true);

    private final List<RecordedFault> recordedFaults = new CopyOnWriteArrayList<>();
    private final List<Violation> problems = new CopyOnWriteArrayList<>();
    private volatile boolean ended;
    private volatile Set<String> leaving = Set.of();
    private volatile boolean oneReplicaPerZone = true;

    private record RecordedFault(FaultKind kind, Supplier<InjectedFault> injected) {}

    ChaosState(
            Target target,
            Cluster cluster,
            ClusterHealth health,
            ProgressLine progress,
            List<FaultKind> kinds,
            Duration length) {
        this.target = target;
        this.cluster = cluster;
        this.health = health;
        this.progress = progress;
        this.kinds = List.copyOf(kinds);
        this.length = length;
        this.maxLength = Duration.ofSeconds(Settings.number("chaos.maxSeconds", 4 * length.toSeconds()));
    }

    /**
     * Returns true when the run should stop. A failed recovery stops it early, because further faults would prove
     * nothing.
     */
    boolean isOver() {
        if (ended || !problems.isEmpty()) {
            return true;
        }
        return elapsed().compareTo(length) >= 0
                && (!isExtended() || kinds.stream().allMatch(this::isInjectedOftenEnough));
    }

    /** Returns true during the extension of a long run, which injects underrepresented fault types. */
    boolean isExtended() {
        Duration elapsed = elapsed();
        return length.compareTo(ChaosChecker.FULL_RUN_LENGTH) >= 0
                && elapsed.compareTo(length) >= 0
                && elapsed.compareTo(maxLength) < 0;
    }

    boolean isInjectedOftenEnough(FaultKind kind) {
        return injections(kind) >= ChaosChecker.MIN_INJECTIONS;
    }

    long injections(FaultKind kind) {
        return recordedFaults.stream().filter(each -> each.kind() == kind).count();
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beginNanos);
    }

    void end() {
        ended = true;
    }

    /** Sleeps. Use it only for the duration of a fault or the gap between faults, never to wait for a condition. */
    static void sleep(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Awaitility.await("time passes")
                .atMost(time.plusSeconds(30))
                .pollInterval(Cluster.POLL)
                .until(() -> System.nanoTime() >= end);
    }

    void withNodeLock(Runnable work) {
        holding(nodes, work);
    }

    void withOperatorLock(Runnable work) {
        holding(operator, work);
    }

    /** Runs the work while no lane can stop the API server. */
    void withApi(Runnable work) {
        holding(api.readLock(), work);
    }

    void withoutApi(Runnable work) {
        holding(api.writeLock(), work);
    }

    private static void holding(Lock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    /** Sets the pods that a scale-down removes. They receive only faults that need no undo step. */
    void leaving(Set<String> pods) {
        leaving = Set.copyOf(pods);
    }

    boolean isLeaving(String pod) {
        return leaving.contains(pod);
    }

    /** Set to false while a zone may hold two replicas of a partition. No zone may be isolated during that time. */
    void setOneReplicaPerZone(boolean so) {
        oneReplicaPerZone = so;
    }

    boolean hasOneReplicaPerZone() {
        return oneReplicaPerZone;
    }

    /** Waits until every member serves and sees every other. On timeout, records a violation and returns false. */
    boolean awaitHealthy(String after) {
        return await(
                "every member serves and sees every other after " + after,
                target.patience().plus(WARM_UP),
                health::isHealthy);
    }

    /** Waits for the condition. On timeout, records a violation and returns false. */
    boolean await(String what, Duration limit, BooleanSupplier condition) {
        try {
            Awaitility.await(what)
                    .atMost(limit)
                    .pollInterval(POLL_INTERVAL)
                    .ignoreExceptionsMatching(ChaosState::isConnectionFailure)
                    .until(condition::getAsBoolean);
            return true;
        } catch (ConditionTimeoutException late) {
            problem(Guarantee.RECOVERED, "not within " + limit.toSeconds() + " s: " + what + "; " + describe());
            return false;
        }
    }

    /** Returns true for the errors that are expected while the API server or a node is down. */
    private static boolean isConnectionFailure(Throwable failure) {
        return failure instanceof KubernetesClientException || failure instanceof UncheckedIOException;
    }

    private String describe() {
        try {
            return "status: "
                    + cluster.status()
                            .map(status -> "operation " + status.operation() + ", blockedBy " + status.blockedBy()
                                    + ", members " + status.members())
                            .orElse("none")
                    + "; nodes: " + health.describe();
        } catch (KubernetesClientException e) {
            return "the API server does not answer: " + e.getMessage();
        }
    }

    void problem(Guarantee guarantee, String what) {
        problems.add(new Violation(guarantee, what));
        progress.print("PROBLEM " + guarantee + ": " + what);
    }

    List<Violation> problems() {
        return List.copyOf(problems);
    }

    void recordFault(InjectedFault injected) {
        recordedFaults.add(new RecordedFault(injected.kind(), () -> injected));
    }

    /** Records a fault whose recovery times are not known yet. */
    void recordFault(FaultKind kind, Supplier<InjectedFault> injected) {
        recordedFaults.add(new RecordedFault(kind, injected));
    }

    List<InjectedFault> injectedFaults() {
        List<InjectedFault> all = new ArrayList<>();
        recordedFaults.forEach(each -> all.add(each.injected().get()));
        all.sort(Comparator.comparingLong(each -> each.fault().fromNanos()));
        return all;
    }
}
