package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Hands partitions over between Raft logs (ADR 67). A shared log is always made from the own logs of its partitions, and is
 * always dissolved into such logs. Each handover takes two rings: the nodes finish it under the first, and the second forgets
 * the previous logs.
 */
final class Handovers {
    private final RingDraft draft;
    private final Ring ring;
    private final MemberReports reports;

    Handovers(RingDraft draft, MemberReports reports) {
        this.draft = draft;
        this.ring = draft.ring();
        this.reports = reports;
    }

    static boolean isAnyRunning(Ring ring) {
        return IntStream.range(0, ring.partitions()).anyMatch(ring::isHandedOver);
    }

    /** Ends each handover whose new logs no longer need the previous ones. */
    void finish() {
        for (LogName log : ring.logs()) {
            List<Integer> partitions = ring.partitionsOf(log);
            if (!log.shared() || !ring.isHandedOver(log.head())) {
                continue;
            }
            Optional<RingMachine.PartitionWait> wait = partitions.stream()
                    .flatMap(p -> RaftMoveRule.unmetHandoverCondition(ring, p, reports).stream()
                            .map(why -> new RingMachine.PartitionWait(p, why)))
                    .findFirst();
            wait.ifPresentOrElse(
                    draft::addWait,
                    () -> draft.editPartitions(
                            partitions,
                            (unused, entry) -> entry.clearPreviousLog(),
                            partitions.size() + " partitions have "
                                    + (ring.log(log.head()).equals(log) ? "joined " : "left ") + log));
        }
    }

    /** Gives each partition of the shared log a log of its own. */
    void dissolve(LogName shared) {
        List<Integer> partitions = ring.partitionsOf(shared);
        draft.editPartitions(
                partitions,
                (p, entry) ->
                        entry.setPreviousLog(shared.toProto()).setLog(new LogName(p, false, draft.epoch()).toProto()),
                partitions.size() + " partitions start leaving " + shared);
    }

    /** Starts the next step towards one log per replica set. A log cannot grow, so one that lacks some partitions is dissolved first. */
    void share() {
        sharedLogs(ring, draft.epoch()).forEach((log, partitions) -> {
            if (!ring.replicas(log.head()).stream()
                    .allMatch(member -> reports.isHealthy(member) && !reports.isWarmingUp(member))) {
                return;
            }
            List<LogName> existing = partitions.stream()
                    .map(ring::log)
                    .filter(LogName::shared)
                    .distinct()
                    .toList();
            if (existing.isEmpty()) {
                draft.editPartitions(
                        partitions,
                        (p, entry) ->
                                entry.setPreviousLog(ring.log(p).toProto()).setLog(log.toProto()),
                        partitions.size() + " partitions start joining " + log);
            } else if (!ring.partitionsOf(existing.getFirst()).equals(partitions)) {
                existing.forEach(this::dissolve);
            }
        });
    }

    /** Names a log for each replica set with several partitions. The heads spread the leaders over the members. */
    static Map<LogName, List<Integer>> sharedLogs(Ring ring, long epoch) {
        Map<Integer, List<Integer>> sets = new LinkedHashMap<>();
        for (int p = 0; p < ring.partitions(); p++) {
            sets.computeIfAbsent(ring.replicaSet(p), unused -> new ArrayList<>())
                    .add(p);
        }
        sets.remove(-1);
        Map<LogName, List<Integer>> logs = new LinkedHashMap<>();
        Map<Member, Integer> led = new HashMap<>();
        for (List<Integer> partitions : sets.values()) {
            if (partitions.size() > 1) {
                int head =
                        Collections.min(partitions, Comparator.comparingInt(p -> led.getOrDefault(ring.primary(p), 0)));
                led.merge(ring.primary(head), partitions.size(), Integer::sum);
                logs.put(new LogName(head, true, epoch), partitions);
            }
        }
        return logs;
    }
}
