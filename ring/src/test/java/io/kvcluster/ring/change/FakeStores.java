package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.Rings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates the store reports for {@link RingMachine}. By default, every store is live, has adopted the published ring
 * and has completed every copy.
 */
final class FakeStores {
    static final long LOG_BYTES = 1_000_000;

    Ring ring;
    private final Map<String, Long> epochs = new TreeMap<>();
    private final Set<String> down = new HashSet<>();
    private final Set<String> suspect = new HashSet<>();
    private final Set<String> suspectElsewhere = new HashSet<>();
    private final Set<String> withholdingCopyProofs = new HashSet<>();
    private final Set<String> behind = new HashSet<>();
    private final Map<String, Long> free = new TreeMap<>();
    boolean adoptAll = true;

    FakeStores(Ring ring) {
        this.ring = ring;
    }

    /** Creates a first ring with members demo-0, demo-1, ... assigned round-robin to zones z0, z1, ... */
    static FakeStores of(int members, int zones, int factor, int read, int write) {
        return of(members, zones, DesiredRingState.of(factor, read, write));
    }

    static FakeStores of(int members, int zones, DesiredRingState wanted) {
        RingChange.Result made = RingChange.first(new RingChange.InitialRing(
                "demo",
                Rings.CLUSTER_ID,
                pods(0, members, zones),
                wanted.replicationFactor(),
                wanted.read(),
                wanted.write(),
                16,
                Rings.defaults(),
                wanted.singleLeader(),
                ProtocolLevel.NEWEST));
        return new FakeStores(((RingChange.Created) made).ring());
    }

    static List<RingChange.NewMember> pods(int from, int to, int zones) {
        List<RingChange.NewMember> pods = new ArrayList<>();
        for (int i = from; i < to; i++) {
            pods.add(pod(i, i, zones));
        }
        return pods;
    }

    static RingChange.NewMember pod(int ordinal, int store, int zones) {
        return new RingChange.NewMember(
                "demo-" + ordinal, id(store), 1, "demo-" + ordinal + ".demo", zones == 0 ? "" : "z" + ordinal % zones);
    }

    static String id(int store) {
        return String.format("%016x", 77 + store);
    }

    FakeStores down(int store) {
        down.add(id(store));
        return this;
    }

    FakeStores up(int store) {
        down.remove(id(store));
        return this;
    }

    FakeStores suspect(int store) {
        suspect.add(id(store));
        return this;
    }

    /** Makes the store report unapplied entries in its Raft groups. */
    FakeStores behind(int store) {
        behind.add(id(store));
        return this;
    }

    FakeStores caughtUp(int store) {
        behind.remove(id(store));
        return this;
    }

    /**
     * Makes the store suspect only in a partition that is not being copied, so it remains a valid source for every
     * copy.
     */
    FakeStores suspectElsewhere(int store) {
        suspectElsewhere.add(id(store));
        return this;
    }

    FakeStores withholdCopyProofs(int store) {
        withholdingCopyProofs.add(id(store));
        return this;
    }

    FakeStores reportCopyProofs(int store) {
        withholdingCopyProofs.remove(id(store));
        return this;
    }

    FakeStores free(int store, long bytes) {
        free.put(id(store), bytes);
        return this;
    }

    FakeStores adopted(int store, long epoch) {
        epochs.put(id(store), epoch);
        return this;
    }

    MemberReports reports(DesiredRingState wanted) {
        List<StoreReport> reports = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (Member member : ring.members()) {
            if (!member.getDiskGone() && ids.add(member.getStoreId())) {
                reports.add(report(member.getStoreId()));
            }
        }
        for (RingChange.NewMember pod : wanted.join()) {
            if (ids.add(pod.storeId())) {
                reports.add(report(pod.storeId()));
            }
        }
        return new MemberReports(reports);
    }

    private StoreReport report(String storeId) {
        boolean live = !down.contains(storeId);
        if (live && adoptAll) {
            epochs.put(storeId, ring.epoch());
        }
        return new StoreReport(
                storeId,
                1,
                live,
                epochs.getOrDefault(storeId, 0L),
                suspect.contains(storeId) || suspectElsewhere.contains(storeId) ? 1 : 0,
                free.getOrDefault(storeId, 1L << 40),
                LOG_BYTES,
                live && !withholdingCopyProofs.contains(storeId) ? copies(storeId) : List.of(),
                ring.moving().stream()
                        .map(p -> new GroupReport(p, ring.changedEpoch(p), behind.contains(storeId)))
                        .toList());
    }

    private List<CopyProof> copies(String storeId) {
        List<CopyProof> copies = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            if (ring.moves(p) && ring.isTarget(p, storeId) && ring.move(p).getPhase() == MovePhase.COPY) {
                List<String> met = ring.replicas(p).stream()
                        .map(Member::getStoreId)
                        .filter(other -> !other.equals(storeId) && !down.contains(other))
                        .toList();
                copies.add(new CopyProof(
                        p,
                        ring.copyEpoch(p),
                        true,
                        met.stream().filter(other -> !suspect.contains(other)).toList(),
                        met));
            }
        }
        return copies;
    }

    /** Runs one step and publishes the resulting ring, if any. */
    RingMachine.MachineResult step(DesiredRingState wanted) {
        return step(wanted, MoveLimits.defaults());
    }

    RingMachine.MachineResult step(DesiredRingState wanted, MoveLimits pace) {
        RingMachine.MachineResult next = RingMachine.next(ring, wanted, reports(wanted), pace);
        if (next instanceof RingMachine.Changed changed) {
            ring = changed.ring();
        }
        return next;
    }

    /** Runs steps until the ring stops changing, for at most 400 epochs. */
    RingMachine.MachineResult run(DesiredRingState wanted) {
        for (int i = 0; i < 400; i++) {
            RingMachine.MachineResult next = step(wanted);
            if (!(next instanceof RingMachine.Changed)) {
                return next;
            }
        }
        throw new AssertionError("no end after 400 epochs: " + ring.table());
    }

    DrainProof drained(int store) {
        return new DrainProof(
                id(store), 1, ring.epoch(), ring.partitionsOf(id(store)).size(), 0, 0);
    }

    List<String> names(int partition) {
        return ring.replicas(partition).stream().map(Member::getName).toList();
    }
}
