package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.membership.RingDecision;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.ReplicationDelay;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.RingMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operator with fixed members. It creates the first ring once every store has reported its ID. Later rings
 * change the defaults and the quorums of some partitions. It delivers each ring to a random subset of the nodes, and
 * the others learn it from their peers.
 */
final class SimOperator {
    private static final long MILLIS = 1_000_000;
    static final String CLUSTER_ID = "00000000-0000-4000-8000-000000000001";

    /** The level of a first ring, if it is not the newest. A cluster has an older one until its upgrade has finished. */
    static final ScopedValue<ProtocolLevel> LEVEL = ScopedValue.newInstance();

    private final SimCluster cluster;
    private final RandomGenerator random;
    private @Nullable Ring ring;
    private boolean changing = true;

    SimOperator(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world.newRandom("operator");
    }

    void start() {
        reconcile();
    }

    /** Stops creating rings. The last ring is still delivered to every node. */
    void settle() {
        changing = false;
    }

    /** Returns the epoch of the newest ring, or 0 before the first. */
    long epoch() {
        return ring == null ? 0 : ring.epoch();
    }

    /** The newest ring; there must be one. */
    Ring ring() {
        return Objects.requireNonNull(ring);
    }

    private void reconcile() {
        cluster.world.at((100 + random.nextInt(150)) * MILLIS, this::reconcile);
        if (ring == null) {
            ring = first();
        } else if (cluster.sharesLogs && cluster.plan.policy().hasGroups()) {
            ring = changeLogs(ring);
        } else if (changing && random.nextInt(5) == 0) {
            ring = next(ring);
        }
        Ring now = ring;
        if (now != null) {
            cluster.machines.stream()
                    .filter(_ -> !changing || random.nextInt(3) == 0)
                    .forEach(machine -> push(machine, now));
        }
    }

    /** Handovers end while the faults last, so that replicas miss them. The last one may never end, as without an operator. */
    private Ring changeLogs(Ring before) {
        if (!changing || random.nextBoolean()) {
            return before;
        }
        Ring next = switch (SimHandovers.share(cluster, before, SimHandovers.reports(cluster))) {
            case RingMachine.Changed changed -> changed.ring();
            case RingMachine.Settled _
            when SimHandovers.hasSharedLog(before) && random.nextInt(4) == 0 -> SimHandovers.dissolve(before);
            default -> before;
        };
        if (!next.equals(before)) {
            cluster.trace.log("operator", () -> "makes " + next + " with " + next.logs());
        }
        return next;
    }

    private @Nullable Ring first() {
        List<RingChange.NewMember> members = new ArrayList<>();
        for (SimMachine machine : cluster.machines) {
            NodeCore core = machine.core();
            if (core == null) {
                return null;
            }
            members.add(new RingChange.NewMember(
                    machine.name,
                    core.store().identity().storeIdText(),
                    core.store().identity().incarnation(),
                    machine.name,
                    "zone-" + members.size() % 3));
        }
        Ring first = first(cluster, members, 3, 2, 2);
        cluster.trace.log("operator", () -> "makes the first ring: " + first);
        return first;
    }

    static Ring first(SimCluster cluster, List<RingChange.NewMember> members, int copies, int read, int write) {
        Optional<PlannedRestore> plan = cluster.setup.restore().map(RestoreScript.Source::plan);
        Optional<Site> site = cluster.setup.site();
        RingChange.InitialRing initial = new RingChange.InitialRing(
                site.map(Site::name).orElse("sim"),
                cluster.setup.clusterId(),
                members,
                copies,
                read,
                write,
                cluster.setup.partitions(),
                delayed(cluster)
                        .setConsistency("eventual")
                        .setConflictResolution(plan.map(PlannedRestore::getConflictResolution)
                                .orElse(cluster.plan.policy().inFirstRing()))
                        .setResolver(plan.map(PlannedRestore::getResolver)
                                .orElse(cluster.plan.policy() == Policy.CUSTOM ? UnionResolver.NAME : ""))
                        .setDurability(cluster.setup.fsyncIntervalMillis() == 0 ? "Fsync" : "Periodic")
                        .setFsyncIntervalMillis(cluster.setup.fsyncIntervalMillis())
                        .mergeFrom(site.map(Site::defaults).orElse(Defaults.getDefaultInstance()))
                        .build(),
                false,
                LEVEL.orElse(ProtocolLevel.NEWEST));
        RingChange.Result made = plan.isPresent()
                ? RingChange.firstLoading(initial, plan.get().getPlanSha256())
                : site.flatMap(Site::secondaryOf)
                        .map(link -> RingChange.firstSecondary(initial, link))
                        .orElseGet(() -> RingChange.first(initial));
        return switch (made) {
            case RingChange.Created(Ring first, int sets) -> SimHandovers.first(cluster, first);
            case RingChange.Refused refused -> throw new IllegalStateException(refused.toString());
        };
    }

    /** Adds a replication delay to a third of the runs that switch modes. */
    private static Defaults.Builder delayed(SimCluster cluster) {
        boolean lag = cluster.plan.policy() == Policy.MODES && cluster.plan.seed() % 3 == 0;
        return lag
                ? Defaults.newBuilder()
                        .setReplicationDelay(ReplicationDelay.newBuilder().setMaxMillis(150))
                : Defaults.newBuilder();
    }

    /**
     * Creates a ring with random changes to defaults and quorums. Quorums are two or three of three replicas, so the
     * read and write quorums of any two epochs overlap.
     */
    private Ring next(Ring before) {
        RingCheck made = RingChange.next(before, table -> {
            if (random.nextInt(3) == 0) {
                cluster.reached(Mark.DEFAULT_LEVEL_CHANGED);
                table.getDefaultsBuilder()
                        .setConsistency(before.defaults().getConsistency().equals("quorum") ? "eventual" : "quorum");
            }
            if (cluster.plan.policy() == Policy.CHANGING && random.nextInt(3) > 0) {
                cluster.reached(Mark.POLICY_CHANGED);
                boolean siblings = before.defaults().getConflictResolution().equals("Siblings");
                table.getDefaultsBuilder().setConflictResolution(siblings ? "LastWriterWins" : "Siblings");
            }
            for (int p = 0; p < table.getPartitionsCount(); p++) {
                if (random.nextInt(3) == 0) {
                    table.getPartitionsBuilder(p).setRead(2 + random.nextInt(2)).setWrite(2 + random.nextInt(2));
                }
            }
        });
        return switch (made) {
            case RingCheck.Valid(Ring ring) -> {
                cluster.trace.log("operator", () -> "makes " + ring);
                yield ring;
            }
            case RingCheck.Invalid invalid -> throw new IllegalStateException(invalid.message());
        };
    }

    private void push(SimMachine machine, Ring now) {
        NodeCore core = machine.core();
        if (core == null) {
            return;
        }
        cluster.world.at(random.nextInt(3) * MILLIS, () -> {
            if (machine.core() == core) {
                core.keeper().offer(now.table(), "the operator", decision -> {
                    if (decision instanceof RingDecision.Adopted adopted) {
                        cluster.reached(Mark.RING_FROM_OPERATOR);
                        cluster.trace.log(machine.name, () -> "uses " + adopted.ring() + " of the operator");
                    }
                });
            }
        });
    }
}
