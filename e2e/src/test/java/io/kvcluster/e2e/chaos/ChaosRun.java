package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.chaos.ReplicaReader.ReplicaValue;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.watch.WatchRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results of a run, after faults and clients have stopped.
 *
 * @param length the duration of the fault phase
 * @param kinds the fault types that were enabled
 * @param containers the starts of the storage containers
 * @param replicaValues the final state of every key on each replica
 * @param equalAfter the time from the last operation until the replicas converged, or the time limit if they did not
 * @param digests the comparison of whole partitions after convergence
 * @param flaws the differences between the final cluster and its desired shape
 * @param timeouts the steps that timed out
 * @param findings the results of the checks for crashes, the backup and the link; a check that did not run has no entry
 * @param watches the events of the watchers; empty if the run had none
 * @param recovery the recovery check after the main run; empty if it did not run
 * @param drills the recovery drills that ran
 */
record ChaosRun(
        Duration length,
        List<FaultKind> kinds,
        List<InjectedFault> faults,
        List<Population> populations,
        List<Containers.Start> containers,
        Map<String, List<ReplicaValue>> replicaValues,
        Duration equalAfter,
        Digests.Comparison digests,
        List<String> flaws,
        List<Violation> timeouts,
        Map<Violation.Guarantee, List<String>> findings,
        Optional<WatchRun> watches,
        Optional<RecoveryCheck.Result> recovery,
        List<Drill.Result> drills) {
    ChaosRun {
        kinds = List.copyOf(kinds);
        faults = List.copyOf(faults);
        populations = List.copyOf(populations);
        containers = List.copyOf(containers);
        replicaValues = Map.copyOf(replicaValues);
        flaws = List.copyOf(flaws);
        timeouts = List.copyOf(timeouts);
        findings = Map.copyOf(findings);
        drills = List.copyOf(drills);
    }

    ChaosRun withDrills(List<Drill.Result> results) {
        return new ChaosRun(
                length,
                kinds,
                faults,
                populations,
                containers,
                replicaValues,
                equalAfter,
                digests,
                flaws,
                timeouts,
                findings,
                watches,
                recovery,
                results);
    }
}
