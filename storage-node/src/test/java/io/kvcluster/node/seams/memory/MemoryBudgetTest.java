package io.kvcluster.node.seams.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;

    private final MemoryBudget budget = TestMemory.ofHeap(200 * MIB);
    private final SimWorld world = new SimWorld(1);
    private final Loop loop = new SimLoop(world, "core", 10_000);
    private final MemoryAccount account = TestMemory.account(8 * MIB);
    private final List<String> events = new ArrayList<>();

    private static List<MemoryAccount> accountsOf(MemoryBudget memory) {
        return Stream.of(MemoryUse.values())
                .filter(use -> use != MemoryUse.RECORD_CACHE)
                .map(memory::account)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {92, 197, 395, 4096})
    void componentsThatAllFillUpShareOneLimitAndKeepTheirGuarantees(int heapMib) {
        for (int seed = 0; seed < 5; seed++) {
            MemoryBudget memory = TestMemory.ofHeap(heapMib * MIB);
            List<MemoryAccount> accounts = new ArrayList<>(accountsOf(memory));
            Collections.shuffle(accounts, new Random(seed));
            long step = Priority.SMALL_BYTES;

            for (MemoryAccount each : accounts) {
                while (each.tryReserve(step)) {}
                assertThat(each.used()).isBetween(each.guaranteed() - step, each.max());
            }

            assertThat(accounts.stream().mapToLong(MemoryAccount::used).sum())
                    .isLessThanOrEqualTo(memory.limit() + accounts.size() * step);
            assertThat(memory.limit()).isLessThanOrEqualTo((heapMib - 28) * MIB);
            assertThat(memory.cacheLimit()).isZero();
        }
    }

    @Test
    void largeValuesLeaveMemoryForSmallOnes() {
        for (MemoryAccount each : accountsOf(budget)) {
            while (each.tryReserve(MIB)) {}
        }

        for (MemoryUse use : List.of(
                MemoryUse.REQUESTS,
                MemoryUse.RESPONSES,
                MemoryUse.PEER_INPUT,
                MemoryUse.PEER_OUTPUT,
                MemoryUse.PEER_READS)) {
            assertThat(budget.account(use).tryReserve(4_096)).as(use.name()).isTrue();
        }
    }

    @Test
    void workAboveTheLimitRunsAlone() {
        assertThat(account.tryReserve(20 * MIB)).isTrue();
        assertThat(account.tryReserve(MIB)).isFalse();
        assertThat(account.refusals()).isEqualTo(1);
    }

    @Test
    void workThatGrowsAboveTheLimitAlsoRunsAlone() {
        MemoryLease first = account.newLease();
        MemoryLease second = account.newLease();
        first.charge(4 * MIB);
        second.charge(MIB);

        assertThat(second.tryExtend(20 * MIB)).isFalse();
        assertThat(first.tryExtend(20 * MIB)).isTrue();
    }

    @Test
    void cachesAreToldToShrinkWhenOthersNeedTheirMemory() {
        budget.registerCache(() -> events.add("shrink to " + budget.cacheLimit() / MIB));
        budget.account(MemoryUse.RECORD_CACHE).charge(50 * MIB);
        budget.account(MemoryUse.INDEX).charge(40 * MIB);
        assertThat(events).isEmpty();

        budget.account(MemoryUse.RAFT).charge(30 * MIB);
        assertThat(events).containsExactly("shrink to 34");

        budget.account(MemoryUse.RAFT).release(30 * MIB);
        assertThat(budget.cacheLimit()).isEqualTo(50 * MIB);
    }

    @Test
    void waitingWorkIsServedByPriorityAndThenByArrival() {
        account.charge(8 * MIB);
        enqueue("first", Priority.LOW, SECOND);
        enqueue("second", Priority.LOW, SECOND);
        enqueue("admitted", Priority.NORMAL, SECOND);
        world.runForMillis(10);
        assertThat(events).isEmpty();

        account.release(8 * MIB);
        world.runForMillis(2_000);

        assertThat(events).containsExactly("admitted", "first", "second");
        assertThat(account.used()).isEqualTo(3 * MIB);
    }

    @Test
    void workThatWaitsTooLongIsRefusedAndHoldsNothing() {
        account.charge(8 * MIB);
        enqueue("late", Priority.LOW, SECOND);
        world.runForMillis(1_100);

        account.release(8 * MIB);
        world.runForMillis(10);

        assertThat(events).containsExactly("late refused");
        assertThat(account.used()).isZero();
        assertThat(account.queue().size()).isZero();
    }

    @Test
    void aClosedLeaseKeepsNothing() {
        MemoryLease lease = account.newLease();
        lease.charge(100);
        MemoryLease part = lease.split(30);
        lease.close();
        lease.charge(5);
        lease.charge(-70);

        assertThat(lease.tryAdd(1)).isFalse();
        assertThat(account.used()).isEqualTo(part.bytes()).isEqualTo(30);
    }

    @Test
    void aLateEventLoopAdmitsOneLargeValueAtATimeUntilItRecovers() {
        SimEnvironment node = new SimEnvironment(world, new SimClock(world), null, "node", "", bug -> {
            throw new AssertionError(bug);
        });
        Loop core = node.newLoop("core", 100);
        node.memory().window().follow(List.of(core));
        for (int i = 0; i < 5; i++) {
            world.runForMillis(10);
            node.pause();
            world.runForMillis(300);
            node.resume();
        }
        MemoryQueue queue = node.memory().account(MemoryUse.RESPONSES).queue();
        for (String name : List.of("first", "second")) {
            core.post(() -> queue.acquire(2 * MIB, Priority.LOW, 60 * SECOND, core, _ -> events.add(name)));
        }

        world.runForMillis(500);
        assertThat(events).containsExactly("first");

        world.runForMillis(10_000);
        assertThat(events).containsExactly("first", "second");
        assertThat(node.memory().window().bytes()).isEqualTo(Long.MAX_VALUE);
    }

    private void enqueue(String name, Priority priority, long waitNanos) {
        loop.post(() -> account.queue()
                .acquire(
                        MIB, priority, waitNanos, loop, lease -> events.add(lease == null ? name + " refused" : name)));
    }
}
