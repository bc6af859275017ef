package io.kvcluster.node.simulation;

import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.RingMachine;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Lets the partitions of a simulated cluster share Raft logs. */
final class SimHandovers {
    private SimHandovers() {}

    /** Two of three seeds share logs. The plans use the seed's remainders, so this uses a hash. */
    static boolean isWantedBy(long seed) {
        return new SplittableRandom(seed).nextInt(3) > 0;
    }

    /** Half of these start with shared logs, so that a short run spends all its time with them. */
    static Ring first(SimCluster cluster, Ring first) {
        boolean shared = cluster.sharesLogs
                && cluster.plan.policy().hasGroups()
                && first.level().hasSharedLogs()
                && !first.isLoading()
                && new SplittableRandom(cluster.plan.seed()).nextBoolean();
        return shared ? RingChange.withSharedLogs(first) : first;
    }

    /** The production ring machine's next step. */
    static RingMachine.MachineResult share(SimCluster cluster, Ring ring, MemberReports reports) {
        boolean usesRaft = cluster.machines.stream()
                .flatMap(machine -> Stream.ofNullable(machine.core()))
                .anyMatch(core -> core.groups().health().usesRaft());
        RingMachine.MachineResult next = RingMachine.shareLogs(ring, reports, usesRaft);
        if (next instanceof RingMachine.Changed changed) {
            cluster.reachedIf(changed.steps().getFirst().contains("have joined"), Mark.LOG_SHARED);
        }
        return next;
    }

    static boolean hasSharedLog(Ring ring) {
        return ring.logs().stream().anyMatch(LogName::shared);
    }

    /** Dissolves all shared logs, as a move would. */
    static Ring dissolve(Ring ring) {
        RingCheck next = RingChange.next(ring, table -> {
            for (int p = 0; p < ring.partitions(); p++) {
                if (ring.log(p).shared()) {
                    table.getPartitionsBuilder(p)
                            .setPreviousLog(ring.log(p).toProto())
                            .setLog(new LogName(p, false, ring.epoch() + 1).toProto());
                }
            }
        });
        return ((RingCheck.Valid) next).ring();
    }

    /** The reports of the machines that respond now. */
    static MemberReports reports(SimCluster cluster) {
        return new MemberReports(cluster.machines.stream()
                .filter(machine -> machine.core() != null && machine.isResponsive())
                .map(machine -> MovingOperator.report(machine.core()))
                .toList());
    }
}
