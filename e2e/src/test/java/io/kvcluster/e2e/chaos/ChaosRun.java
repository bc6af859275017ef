package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.chaos.ReplicaReader.Copy;
import io.kvcluster.e2e.cluster.Digests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results of a run, after faults and clients have stopped.
 *
 * @param length of faults
 * @param kinds of fault that the target can make
 * @param copies the final state of every key on each replica
 * @param equalAfter from the end of all faults and operations until the replicas were equal, or the limit
 * @param digests how whole partitions compared after that
 * @param flaws of the ring and its members in the end
 * @param stuck steps that did not end in time
 * @param recovery the recovery check after the main run; empty if it did not run
 * @param drills the recovery drills that ran
 */
record ChaosRun(
        Duration length,
        List<FaultKind> kinds,
        List<InjectedFault> faults,
        List<Population> populations,
        Map<String, List<Copy>> copies,
        Duration equalAfter,
        Digests.Comparison digests,
        List<String> flaws,
        List<Violation> stuck,
        Optional<RecoveryCheck.Result> recovery,
        List<Drill.Result> drills) {
    ChaosRun {
        kinds = List.copyOf(kinds);
        faults = List.copyOf(faults);
        populations = List.copyOf(populations);
        copies = Map.copyOf(copies);
        flaws = List.copyOf(flaws);
        stuck = List.copyOf(stuck);
        drills = List.copyOf(drills);
    }

    ChaosRun withDrills(List<Drill.Result> results) {
        return new ChaosRun(
                length, kinds, faults, populations, copies, equalAfter, digests, flaws, stuck, recovery, results);
    }
}
