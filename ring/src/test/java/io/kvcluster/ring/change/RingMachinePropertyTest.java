package io.kvcluster.ring.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.EpochRule;
import io.kvcluster.ring.Ring;
import io.kvcluster.testing.Property;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Applies random desired states, outages and disk losses. Every ring must be a valid successor, no step may skip its
 * proof, and the rebalance must terminate.
 */
class RingMachinePropertyTest {
    private static final MoveLimits LIMITS = new MoveLimits(2, 3);

    @Property(tries = 60)
    void everyStepIsLegalAndRebalanceTerminates(long seed) {
        Random random = new Random(seed);
        int zones = random.nextInt(4);
        int factor = 2 + random.nextInt(2);
        FakeStores stores = FakeStores.of(factor + 1 + random.nextInt(4), zones, factor, factor, factor);
        DesiredRing desired = new DesiredRing(zones, stores.ring.members().size(), factor);
        for (int i = 0; i < 60; i++) {
            desired.change(stores, random);
            injectFaults(stores, random);
            step(stores, desired.wanted(stores));
        }
        for (int store = 0; store < desired.nextStore; store++) {
            stores.up(store).reportCopyProofs(store);
        }
        stores.adoptAll = true;
        DesiredRingState last = desired.wanted(stores);
        for (int i = 0; i < 300; i++) {
            if (!(step(stores, desired.wanted(stores)) instanceof RingMachine.Changed)) {
                assertThat(RingMachine.next(stores.ring, desired.wanted(stores), stores.reports(last), LIMITS))
                        .as("seed %d: %s", seed, stores.ring.table())
                        .isInstanceOfAny(RingMachine.Settled.class, RingMachine.Waiting.class);
                if (!isUnplaceable(stores, desired.wanted(stores))) {
                    assertSettled(stores, last);
                }
                return;
            }
        }
        throw new AssertionError("no end: " + stores.ring.table());
    }

    private static boolean isUnplaceable(FakeStores stores, DesiredRingState wanted) {
        return RingMachine.next(stores.ring, wanted, stores.reports(wanted), LIMITS)
                        instanceof RingMachine.Waiting waiting
                && waiting.waits().stream().anyMatch(wait -> wait.subject().equals("placement"));
    }

    private static void assertSettled(FakeStores stores, DesiredRingState wanted) {
        Ring ring = stores.ring;
        for (int p = 0; p < ring.partitions(); p++) {
            assertThat(ring.moves(p)).isFalse();
            assertThat(ring.replicas(p)).hasSize(wanted.replicationFactor());
            assertThat(ring.read(p)).isEqualTo(wanted.read());
            assertThat(ring.replicas(p)).noneMatch(member -> member.getState() == MemberState.REPLACED);
        }
    }

    private static RingMachine.MachineResult step(FakeStores stores, DesiredRingState wanted) {
        Ring before = stores.ring;
        MemberReports reports = stores.reports(wanted);
        RingMachine.MachineResult next = RingMachine.next(before, wanted, reports, LIMITS);
        assertThat(RingMachine.next(before, wanted, reports, LIMITS)).isEqualTo(next);
        if (next instanceof RingMachine.Changed changed) {
            assertThat(EpochRule.evaluate(before, changed.ring())).isEqualTo(new EpochRule.Accept());
            assertThat(changed.ring().epoch()).isEqualTo(before.epoch() + 1);
            assertSafe(before, changed.ring(), reports);
            assertWithinMoveLimits(changed.ring());
            stores.ring = changed.ring();
        } else {
            assertThat(next).isNotInstanceOf(RingMachine.Refused.class);
        }
        return next;
    }

    /** Checks the safety rules independently of the state machine's implementation. */
    private static void assertSafe(Ring before, Ring after, MemberReports reports) {
        assertThat(Transitions.findIllegal(before, after)).isEmpty();
        for (int p = 0; p < after.partitions(); p++) {
            Set<String> then = ids(before.replicas(p));
            Set<String> now = ids(after.replicas(p));
            if (!then.equals(now)) {
                long changed = before.changedEpoch(p);
                for (Member member : before.replicas(p)) {
                    boolean passed = member.getDiskGone() || reports.hasAdopted(member, changed);
                    assertThat(passed || !reports.isLive(member)).isTrue();
                }
                assertThat(now).isEqualTo(ids(before.target(p)));
            }
            boolean reads = !ids(before.readers(p)).equals(ids(after.readers(p)));
            if (reads && after.moves(p) && ids(after.readers(p)).equals(ids(after.target(p)))) {
                for (Member member : after.target(p)) {
                    if (after.joins(p, member.getStoreId())) {
                        assertThat(reports.copyProof(before, p, member)
                                        .orElseThrow()
                                        .complete())
                                .isTrue();
                    }
                }
            }
        }
        for (Member member : before.members()) {
            if (after.member(member.getStoreId()).isEmpty()) {
                assertThat(before.partitionsOf(member.getStoreId())).isEmpty();
                assertThat(member.getState()).isIn(MemberState.LEAVING, MemberState.REPLACED);
            }
        }
    }

    private static Set<String> ids(List<Member> members) {
        Set<String> ids = new HashSet<>();
        members.forEach(member -> ids.add(member.getStoreId()));
        return ids;
    }

    private static void assertWithinMoveLimits(Ring ring) {
        Map<String, Integer> in = new TreeMap<>();
        for (int p = 0; p < ring.partitions(); p++) {
            for (Member member : ring.target(p)) {
                if (ring.joins(p, member.getStoreId())) {
                    in.merge(member.getStoreId(), 1, Integer::sum);
                }
            }
        }
        assertThat(in.values()).allMatch(count -> count <= LIMITS.maxIncoming());
    }

    private static void injectFaults(FakeStores stores, Random random) {
        for (Member member : stores.ring.members()) {
            int store = Integer.parseInt(member.getStoreId(), 16) - 77;
            switch (random.nextInt(12)) {
                case 0 -> stores.down(store);
                case 1, 2, 3 -> stores.up(store);
                case 4 -> stores.withholdCopyProofs(store);
                case 5, 6 -> stores.reportCopyProofs(store);
                default -> {}
            }
        }
        stores.adoptAll = random.nextInt(4) != 0;
    }

    /** A desired state that changes at random. */
    private static final class DesiredRing {
        private final int zones;
        private final List<RingChange.NewMember> pods = new ArrayList<>();
        private final Set<String> leave = new HashSet<>();
        private final Map<String, Boolean> replace = new TreeMap<>();
        private int nextStore;
        private int factor;

        DesiredRing(int zones, int members, int factor) {
            this.zones = zones;
            this.nextStore = members;
            this.factor = factor;
        }

        void change(FakeStores stores, Random random) {
            List<Member> members = stores.ring.members();
            Member any = members.get(random.nextInt(members.size()));
            switch (random.nextInt(20)) {
                case 0 -> {
                    if (members.size() < 9) {
                        pods.add(FakeStores.pod(nextStore, nextStore++, zones));
                    }
                }
                case 1 -> leave.add(any.getStoreId());
                case 2, 3 -> leave.clear();
                case 4 -> {
                    if (members.size() > factor + 1) {
                        replace.put(any.getStoreId(), random.nextBoolean());
                        pods.removeIf(pod -> pod.storeId().equals(any.getStoreId()));
                    }
                }
                case 5 -> replace.values().removeIf(gone -> !gone);
                case 6 -> factor = 2 + random.nextInt(2);
                default -> {}
            }
        }

        DesiredRingState wanted(FakeStores stores) {
            List<DrainProof> drained = leave.stream()
                    .map(id -> Integer.parseInt(id, 16) - 77)
                    .map(stores::drained)
                    .toList();
            pods.removeIf(pod -> leave.contains(pod.storeId()) || replace.containsKey(pod.storeId()));
            return DesiredRingState.of(factor, factor, factor)
                    .joining(pods)
                    .leaving(leave)
                    .replacing(replace)
                    .withDrainProofs(drained);
        }
    }
}
