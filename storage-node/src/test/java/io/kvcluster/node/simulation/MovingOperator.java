package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.admin.MoveReport;
import io.kvcluster.proto.admin.CopyStatus;
import io.kvcluster.proto.admin.DrainStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.ForcedRecovery;
import io.kvcluster.ring.change.GroupReport;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MoveLimits;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.RingMachine;
import io.kvcluster.ring.change.ScaleDownSelector;
import io.kvcluster.ring.change.StoreReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operator that runs the production ring state machine on the stores' reports. The desired state changes
 * randomly: member count, replication factor, quorums and replacement of lost disks.
 *
 * <p>The operator's state is the ring, the desired state and the stores' last reports and proofs. It sometimes crashes
 * before writing a ring, misses reports or delivers an old ring late.
 */
final class MovingOperator {
    private static final long MILLIS = 1_000_000;
    private static final int MAX_MACHINES = 6;

    private final SimCluster cluster;
    private final MoveFault fault;
    private final boolean slowMoves;
    private final RandomGenerator random;
    private final Map<String, StoreReport> lastReports = new TreeMap<>();
    private final Map<String, DrainProof> proofs = new TreeMap<>();
    private final Set<String> reachableStores = new TreeSet<>();
    private final Set<String> namesThatOwnedNothing = new TreeSet<>();
    private final Set<String> unreachable = new TreeSet<>();
    private final Set<String> suspectStores = new TreeSet<>();
    private final Set<String> wereMembers = new TreeSet<>();
    private final Set<String> returnedWithRecords = new TreeSet<>();
    private final ReplacementPolicy replacementPolicy;
    private @Nullable Ring ring;
    private List<RingMachine.Wait> waits = List.of();
    private boolean changing = true;
    private boolean settled;
    private boolean paused;
    private boolean publishingSuspended;
    private int members;
    private int factor = 3;
    private int read = 2;
    private int write = 2;
    private boolean singleLeader;

    /** @param slowMoves whether to reconcile rarely and to change the replication factor more often than the members */
    MovingOperator(SimCluster cluster, MoveFault fault, boolean slowMoves) {
        this.cluster = cluster;
        this.fault = fault;
        this.slowMoves = slowMoves;
        this.random = cluster.newRandom("moving operator");
        this.replacementPolicy = new ReplacementPolicy(cluster);
        this.members = cluster.machines.size();
    }

    void start() {
        reconcile();
    }

    /** Stops the random changes of the desired state and makes every machine reachable. */
    void settle() {
        changing = false;
        unreachable.clear();
    }

    /** Resumes the random changes after {@link #settle}. */
    void resumeChanges() {
        changing = true;
    }

    /**
     * For scripts: sets the member count and replication factor, with read quorum 1 and a write quorum of all replicas.
     */
    void setDesired(int machines, int replicas) {
        setDesired(machines, replicas, 1, replicas);
    }

    /** For scripts: sets the member count, the replication factor and the quorums of level eventual. */
    void setDesired(int machines, int replicas, int reads, int writes) {
        members = machines;
        factor = replicas;
        read = reads;
        write = writes;
        settled = false;
    }

    /** For scripts: single-leader mode with this write quorum. */
    void setSingleLeaderMode(int writes) {
        singleLeader = true;
        write = writes;
        settled = false;
    }

    /**
     * Installs the ring of a forced recovery, as the operator does when an administrator confirms one.
     *
     * @param lost machines whose members are excluded: each member with the machine's name, except a store that has replaced an
     *     earlier one on that machine
     */
    void forceRecovery(Set<SimMachine> lost) {
        Ring before = Objects.requireNonNull(ring);
        Set<String> stores = new TreeSet<>();
        for (SimMachine machine : lost) {
            List<Member> named = before.members().stream()
                    .filter(member -> member.getName().equals(machine.name))
                    .toList();
            named.stream()
                    .filter(member -> named.size() == 1 || member.getState() == MemberState.REPLACED)
                    .forEach(member -> stores.add(member.getStoreId()));
        }
        forceRecoveryWithout(stores);
    }

    /** As {@link #forceRecovery}, by store ID. */
    void forceRecoveryWithout(Set<String> stores) {
        switch (ForcedRecovery.apply(Objects.requireNonNull(ring), stores)) {
            case RingCheck.Valid(Ring made) -> {
                cluster.trace.log("operator", () -> "epoch " + made.epoch() + ": forces a recovery without " + stores);
                ring = made;
                settled = false;
            }
            case RingCheck.Invalid invalid ->
                cluster.reportViolation("a forced recovery made no ring: " + invalid.message());
        }
    }

    /** For scripts: creates the ring that ends a restore. */
    void finishLoading() {
        ring = ((RingCheck.Valid) RingChange.next(Objects.requireNonNull(ring), table -> table.clearLoading())).ring();
    }

    /** Installs a ring that was derived from the current one. */
    void install(String change, RingCheck next) {
        switch (next) {
            case RingCheck.Valid(Ring made) -> {
                cluster.trace.log(
                        "operator", () -> made.table().getCluster() + " epoch " + made.epoch() + ": " + change);
                ring = made;
            }
            case RingCheck.Invalid invalid -> cluster.reportViolation(change + " made no ring: " + invalid.message());
        }
    }

    /** Whether the store responded in the latest reconciliation. */
    boolean reaches(String storeId) {
        return reachableStores.contains(storeId);
    }

    /** For scripts: pauses or resumes the creation of rings. */
    void setPaused(boolean now) {
        paused = now;
    }

    /** For scripts: sets whether the operator can reach the machine to collect reports and deliver rings. */
    void setReachable(SimMachine machine, boolean now) {
        if (now) {
            unreachable.remove(machine.name);
        } else {
            unreachable.add(machine.name);
        }
    }

    /** For scripts: suspends or resumes the delivery of rings. Rings are still created. */
    void suspendPublishing(boolean now) {
        publishingSuspended = now;
    }

    /** Whether the ring matches the desired state. */
    boolean settled() {
        return settled;
    }

    /** Why the last reconciliation could not do everything. */
    List<RingMachine.Wait> waits() {
        return waits;
    }

    /**
     * Whether a replacement is blocked, by a safety check or because the member may have had the only copy of
     * acknowledged writes.
     */
    boolean isReplacementBlocked() {
        return replacementPolicy.holdsOnlyCopy()
                || waits.stream()
                        .anyMatch(wait -> wait instanceof RingMachine.MemberWait
                                && wait.reason().startsWith("cannot be replaced"));
    }

    @Nullable Ring ring() {
        return ring;
    }

    private void reconcile() {
        int pause = slowMoves && changing ? 300 + random.nextInt(600) : 80 + random.nextInt(120);
        cluster.world.at(pause * MILLIS, this::reconcile);
        collectReports();
        if (changing) {
            changeDesiredState();
            injectUnreachability();
        }
        boot();
        Ring now = ring;
        if (now == null) {
            ring = first();
        } else {
            replacementPolicy.recordReachability(now, reachableStores);
            replacementPolicy.markRestoredDisks(now, reachableStores, suspectStores);
            if (!paused) {
                step(now);
                removeSurplus();
            }
        }
        publish();
    }

    // --- observed state

    /**
     * If healing is enabled, occasionally makes a running machine unreachable, for a time below or above the
     * replacement timeout.
     */
    private void injectUnreachability() {
        if (cluster.replacesMembers && random.nextInt(90) == 0 && unreachable.isEmpty()) {
            SimMachine machine = cluster.machines.get(random.nextInt(cluster.machines.size()));
            cluster.trace.log("operator", () -> "loses sight of " + machine.name);
            unreachable.add(machine.name);
            cluster.world.at((200 + random.nextInt(5_000)) * MILLIS, () -> unreachable.remove(machine.name));
        }
    }

    private void collectReports() {
        reachableStores.clear();
        suspectStores.clear();
        for (SimMachine machine : cluster.machines) {
            NodeCore core = machine.core();
            boolean deaf = unreachable.contains(machine.name) || (changing && random.nextInt(8) == 0);
            if (core != null && machine.isResponsive() && !machine.removed && !deaf) {
                collectReport(machine, core);
            }
        }
    }

    private void collectReport(SimMachine machine, NodeCore core) {
        String storeId = core.store().identity().storeIdText();
        int incarnation = core.store().identity().incarnation();
        MoveReport moves = core.moves();
        Ring its = core.keeper().current();
        reachableStores.add(storeId);
        if (its != null && moves.suspectReplicas(its) > 0) {
            suspectStores.add(storeId);
        }
        lastReports.put(storeId, report(core));
        if (its == null || its.partitionsOf(storeId).isEmpty()) {
            namesThatOwnedNothing.add(machine.name);
        }
        Optional<DrainStatus> drain = moves.drain();
        drain.ifPresent(status -> proofs.put(
                storeId,
                new DrainProof(
                        storeId,
                        incarnation,
                        status.getRingEpoch(),
                        status.getOwnedPartitions(),
                        status.getHeldRecords(),
                        status.getHints())));
    }

    static StoreReport report(NodeCore core) {
        MoveReport moves = core.moves();
        Ring its = core.keeper().current();
        return new StoreReport(
                core.store().identity().storeIdText(),
                core.store().identity().incarnation(),
                true,
                its == null ? 0 : its.epoch(),
                its == null ? 0 : moves.suspectReplicas(its),
                Long.MAX_VALUE,
                1,
                moves.copies().stream().map(MovingOperator::proof).toList(),
                moves.groups().stream()
                        .map(group -> new GroupReport(group.getPartition(), group.getChangedEpoch(), group.getWaits()))
                        .toList());
    }

    private static CopyProof proof(CopyStatus copy) {
        return new CopyProof(
                copy.getPartition(),
                copy.getCopyEpoch(),
                copy.getComplete(),
                copy.getExchangedList(),
                copy.getMetList());
    }

    private MemberReports reports() {
        List<StoreReport> reports = new ArrayList<>();
        for (StoreReport last : lastReports.values()) {
            StoreReport report = new StoreReport(
                    last.storeId(),
                    last.incarnation(),
                    reachableStores.contains(last.storeId()),
                    last.epoch(),
                    last.suspectPartitions(),
                    last.diskFreeBytes(),
                    last.logBytes(),
                    last.copies(),
                    last.groups());
            reports.add(ring == null ? report : fault.falsified(ring, report));
        }
        return new MemberReports(reports);
    }

    // --- desired state

    private void changeDesiredState() {
        if (cluster.plan.policy() == Policy.MODES && random.nextInt(20) == 0) {
            singleLeader = !singleLeader;
            // a write acknowledged by one replica would be lost with its disk
            boolean disksKeep = Collections.disjoint(cluster.plan.faults(), Fault.DATA_LOSS);
            write = singleLeader && disksKeep && !cluster.replacesMembers ? 1 + random.nextInt(factor) : 2;
        }
        if (slowMoves && random.nextInt(10) > 0) {
            if (settled) {
                factor = factor == 3 ? 2 : 3;
                write = 2;
                read = factor - 1;
            }
            return;
        }
        switch (random.nextInt(14)) {
            case 0 -> members = Math.min(MAX_MACHINES, members + 1 + random.nextInt(2));
            case 1 -> members = Math.max(3, members - 1 - random.nextInt(2));
            case 2 -> {
                factor = random.nextInt(4) == 0 ? 2 : 3;
                write = 2;
                read = factor == 2 ? 1 + random.nextInt(2) : 2 + random.nextInt(2);
            }
            case 3 -> write = factor == 3 ? 2 + random.nextInt(2) : 2;
            default -> {}
        }
    }

    private void boot() {
        for (int more = members - cluster.members().size(); more > 0; more--) {
            Optional<SimMachine> earlier =
                    cluster.machines.stream().filter(machine -> machine.removed).findFirst();
            earlier.ifPresentOrElse(SimMachine::recreate, () -> {
                SimMachine added = new SimMachine(cluster, cluster.machineName(cluster.machines.size()));
                added.receivesMoves = true;
                cluster.machines.add(added);
                added.boot();
            });
        }
    }

    private DesiredRingState desiredState(Ring now) {
        Set<String> leave = ScaleDownSelector.choose(now, members);
        List<DrainProof> drained =
                leave.stream().filter(proofs::containsKey).map(proofs::get).toList();
        return DesiredRingState.of(factor, read, write)
                .withSingleLeader(singleLeader)
                .joining(joiners(now))
                .leaving(leave)
                .replacing(replacementPolicy.storesToReplace(now, reachableStores))
                .withDrainProofs(drained);
    }

    /** Returns machines with an empty store, up to the number of members that are missing. */
    private List<RingChange.NewMember> joiners(Ring now) {
        List<RingChange.NewMember> join = new ArrayList<>();
        for (SimMachine machine : cluster.machines) {
            NodeCore core = machine.core();
            if (core != null
                    && join.size() < missingMembers(now)
                    && isOutside(now, machine, core)
                    && isEmpty(machine, core)) {
                join.add(pod(machine, core));
            }
        }
        return join;
    }

    private long missingMembers(Ring now) {
        Set<String> leave = ScaleDownSelector.choose(now, members);
        return members
                - now.members().stream()
                        .filter(member ->
                                member.getState() != MemberState.REPLACED && !leave.contains(member.getStoreId()))
                        .count();
    }

    /**
     * Whether the machine is reachable, its store is neither a member nor excluded, and any member with its name is
     * being replaced.
     */
    private boolean isOutside(Ring now, SimMachine machine, NodeCore core) {
        String storeId = core.store().identity().storeIdText();
        return !machine.removed
                && !now.isExcluded(storeId)
                && reachableStores.contains(storeId)
                && now.member(storeId).isEmpty()
                && now.members().stream()
                        .noneMatch(member ->
                                member.getName().equals(machine.name) && member.getState() != MemberState.REPLACED);
    }

    /** Whether the store was never a member, or reports that it is fully drained. */
    private boolean isEmpty(SimMachine machine, NodeCore core) {
        if (core.keeper().current() == null) {
            return true;
        }
        String storeId = core.store().identity().storeIdText();
        Optional<DrainStatus> drain = core.moves().drain();
        boolean holds = drain.isEmpty()
                || drain.get().getHeldRecords() > 0
                || drain.get().getHints() > 0;
        if (holds && drain.isPresent()) {
            returnedWithRecords.add(storeId);
            cluster.trace.log("operator", () -> machine.name + " was a member and still holds " + drain.get());
        }
        cluster.reachedIf(!holds && returnedWithRecords.contains(storeId), Mark.GAVE_AWAY_AFTER_ITS_RETURN);
        return !holds;
    }

    private static RingChange.NewMember pod(SimMachine machine, NodeCore core) {
        int ordinal = SimCluster.ordinal(machine.name);
        return new RingChange.NewMember(
                machine.name,
                core.store().identity().storeIdText(),
                core.store().identity().incarnation(),
                machine.name,
                "zone-" + ordinal % 3);
    }

    // --- actions

    private boolean reportsRollback(Ring now) {
        return cluster.machines.stream()
                .flatMap(machine -> Stream.ofNullable(machine.core()))
                .anyMatch(core -> core.links()
                                .status()
                                .filter(status -> status.getRolledBack() && status.getRingEpoch() == now.epoch())
                                .isPresent()
                        || core.backups()
                                .archiver()
                                .flatMap(archiver -> archiver.report().status())
                                .filter(status -> status.getRolledBackEpoch() == now.epoch())
                                .isPresent());
    }

    private void step(Ring now) {
        if (reportsRollback(now)) {
            if (cluster.machines.stream().noneMatch(machine -> machine.rolledBack)) {
                cluster.reportViolation("a node reports a rollback that did not happen");
            }
            forceRecoveryWithout(Set.of());
            return;
        }
        DesiredRingState wanted = desiredState(now);
        RingMachine.MachineResult next = RingMachine.next(now, wanted, reports(), new MoveLimits(3, 3, 6));
        // The desired state rarely stays long enough, so logs are also shared between moves.
        if (cluster.sharesLogs
                && (next instanceof RingMachine.Settled
                        || (changing && now.moving().isEmpty() && random.nextInt(4) == 0))) {
            RingMachine.MachineResult shared = SimHandovers.share(cluster, now, reports());
            next = shared instanceof RingMachine.Settled ? next : shared;
        }
        settled = next instanceof RingMachine.Settled;
        recordWaits(next);
        switch (next) {
            case RingMachine.Changed changed -> {
                if (!changing || random.nextInt(12) > 0) { // otherwise simulates a crash before the ring is written
                    Ring made = fault.published(now, changed.ring());
                    ring = made;
                    replacementPolicy.recordReplacements(now, made);
                    changed.steps().forEach(step -> recordStep(now, made, step));
                    made.members().forEach(member -> wereMembers.add(member.getStoreId()));
                }
            }
            case RingMachine.Waiting waiting -> cluster.trace.log("operator", () -> "waits: " + waiting.waits());
            case RingMachine.Settled _ -> {}
            case RingMachine.Refused refused ->
                cluster.reportViolation("the machine made no ring: " + refused.problems());
        }
        removeDrained(now);
    }

    private void recordWaits(RingMachine.MachineResult next) {
        waits = switch (next) {
            case RingMachine.Changed changed -> changed.waits();
            case RingMachine.Waiting waiting -> waiting.waits();
            case RingMachine.Settled _, RingMachine.Refused _ -> List.of();
        };
        for (RingMachine.Wait wait : waits) {
            cluster.reachedIf(
                    wait.reason().contains("only one domain is replaced at a time"), Mark.BRAKE_ONE_AT_A_TIME);
            cluster.reachedIf(wait.reason().contains("other healthy replicas"), Mark.BRAKE_TOO_FEW_SOUND);
        }
    }

    private void recordStep(Ring before, Ring made, String step) {
        cluster.trace.log("operator", () -> "epoch " + made.epoch() + ": " + step);
        mark(step, "is copied", Mark.COPIED);
        mark(step, "has completed its move", Mark.ARRIVED);
        mark(step, "cancels its move", Mark.CANCELLED);
        mark(step, "starts rolling back its move", Mark.TURNED_BACK);
        mark(step, "has rolled back its move", Mark.CAME_BACK);
        mark(step, "has returned and its replacement is cancelled", Mark.BACK_AND_STAYS);
        mark(step, "has joined", Mark.JOINED);
        mark(step, "is drained", Mark.DRAINED);
        mark(step, "is no longer leaving", Mark.STAYED_AFTER_ALL);
        for (Member member : before.members()) {
            if (made.member(member.getStoreId()).isEmpty() && member.getState() == MemberState.REPLACED) {
                cluster.reached(member.getDiskGone() ? Mark.LOST_DISK_REPLACED : Mark.SILENT_REPLACED_EVERYWHERE);
            }
        }
        for (Member member : made.members()) {
            boolean anew = before.member(member.getStoreId()).isEmpty() && wereMembers.contains(member.getStoreId());
            cluster.reachedIf(anew, Mark.RETURNED_AND_JOINED_ANEW);
        }
        for (int p = 0; p < made.partitions(); p++) {
            cluster.reachedIf(
                    made.moves(p) && made.target(p).size() != made.replicas(p).size(), Mark.FACTOR_CHANGED);
            cluster.reachedIf(made.moves(p) && made.targetRead(p) != made.read(p), Mark.QUORUMS_CHANGED);
            boolean led = made.hasSingleLeader(p);
            boolean wasLed = before.hasSingleLeader(p);
            cluster.reachedIf(led && !wasLed, Mark.LED_BY_ONE);
            cluster.reachedIf(wasLed && !led, Mark.LEADERLESS_AGAIN);
            cluster.reachedIf(led && wasLed && made.write(p) != before.write(p), Mark.COPIES_OF_A_WRITE_CHANGED);
        }
    }

    private void mark(String step, String end, Mark mark) {
        cluster.reachedIf(step.contains(end), mark);
    }

    /** Removes empty machines that started for a scale-up that is no longer wanted. */
    private void removeSurplus() {
        Ring now = ring;
        if (now == null) {
            return;
        }
        for (SimMachine machine : cluster.machines) {
            NodeCore core = machine.core();
            if (core != null
                    && missingMembers(now) <= 0
                    && isOutside(now, machine, core)
                    && now.members().stream()
                            .noneMatch(member -> member.getName().equals(machine.name))
                    && isEmpty(machine, core)) {
                machine.remove();
            }
        }
    }

    /**
     * Removes the machine and disk of each store that has proved to be drained, or that a planted fault treats as
     * drained.
     */
    private void removeDrained(Ring before) {
        Ring now = ring;
        if (now == null) {
            return;
        }
        for (Member member : before.members()) {
            boolean left = member.getState() == MemberState.LEAVING
                    && now.member(member.getStoreId()).isEmpty();
            boolean byWrongRule = member.getState() == MemberState.LEAVING
                    && fault.treatsAsDrained(
                            reachableStores.contains(member.getStoreId()),
                            namesThatOwnedNothing.contains(member.getName()));
            if (left || byWrongRule) {
                SimMachine machine = cluster.machine(member.getName());
                NodeCore core = machine.core();
                if (core == null || core.store().identity().storeIdText().equals(member.getStoreId())) {
                    machine.remove();
                }
            }
        }
    }

    private void publish() {
        Ring now = ring;
        if (now == null || publishingSuspended) {
            return;
        }
        for (SimMachine machine : List.copyOf(cluster.machines)) {
            NodeCore core = machine.core();
            boolean told = !unreachable.contains(machine.name) && !(changing && random.nextInt(3) > 0);
            if (core == null || machine.removed || !told) {
                continue;
            }
            int late = random.nextInt(10) == 0 ? random.nextInt(400) : random.nextInt(3);
            cluster.world.at(late * MILLIS, () -> {
                if (machine.core() == core) {
                    core.keeper().offer(now.table(), "the operator", _ -> {});
                }
            });
        }
    }

    private @Nullable Ring first() {
        List<RingChange.NewMember> pods = new ArrayList<>();
        for (SimMachine machine : cluster.machines) {
            NodeCore core = machine.core();
            if (core == null) {
                return null;
            }
            pods.add(pod(machine, core));
        }
        return SimOperator.first(cluster, pods, factor, read, write);
    }
}
