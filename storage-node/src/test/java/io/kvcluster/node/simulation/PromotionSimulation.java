package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/**
 * Promotes fresh keys continuously while leaders change and links stall. On each key, leaderless puts race with the
 * first of a chain of conditional writes. The chain exposes a lost put, which an unconditional write would hide.
 */
final class PromotionSimulation {
    private static final long MILLIS = 1_000_000;
    private static final int KEYS = 30;
    private static final int CHAIN_LENGTH = 3;
    private static final List<Fault> FAULTS =
            List.of(Fault.KILL, Fault.POWER_CUT, Fault.STOP, Fault.PARTITION, Fault.BREAK_LINKS, Fault.SLOW_DISK);

    private final SimCluster cluster;
    private final Clients clients;
    private final RandomGenerator random;
    private int unfinishedKeys = KEYS;

    private PromotionSimulation(SimCluster cluster, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.random = cluster.newRandom("promotions");
    }

    static Simulation.Result run(long seed, boolean traced) {
        SimExtension workload = new SimExtension() {
            @Override
            public void start(SimCluster cluster, Clients clients) {
                new PromotionSimulation(cluster, clients).runLoad();
            }
        };
        return Simulation.run(plan(seed), workload, traced).withReplay("KIND=PROMOTION");
    }

    private static SimPlan plan(long seed) {
        SimPlan base = SimPlan.of(seed);
        int clockSpreadMillis = base.clockSpreadMillis() / 10;
        return new SimPlan(
                seed,
                base.nodes(),
                base.loops(),
                Policy.GROUPS,
                EnumSet.of(FAULTS.get(Math.floorMod(seed, FAULTS.size()))),
                /* faultEveryMillis= */ 600,
                clockSpreadMillis,
                base.driftPerMillion(),
                /* lossPerMillion= */ 0,
                /* keys= */ 0,
                /* clients= */ 0,
                /* thinkMillis= */ 0,
                /* operationsPerClient= */ 0,
                base.leaveOneOffline(),
                SimPlan.RepairPlan.of(new Random(seed), clockSpreadMillis));
    }

    private void runLoad() {
        cluster.await("every node has a ring", () -> cluster.machines.stream().allMatch(each -> each.ring() != null));
        after(100, this::stallLink);
        after(100, this::changeLeaders);
        // The final checks at every level would dominate the run time if they included all keys.
        clients.keys().add(KeyKind.STRONG.key(0));
        for (int i = 0; i < KEYS; i++) {
            String key = KeyKind.STRONG.key(i);
            after(400, () -> begin(key));
        }
        cluster.await("every key has been written and read", () -> unfinishedKeys == 0, clients::lastFailure);
    }

    private void begin(String key) {
        if (random.nextBoolean()) {
            race(key, 0);
        } else {
            clients.put(cluster.anyMachine(), key, ConsistencyLevel.QUORUM, null, put -> race(key, put.version()));
        }
    }

    private void race(String key, long version) {
        int puts = 1 + random.nextInt(2);
        int[] running = {puts + 1};
        Runnable ended = () -> {
            if (--running[0] == 0) {
                readUntilAnswered(key);
            }
        };
        for (int i = 0; i < puts; i++) {
            ConsistencyLevel level = random.nextInt(5) == 0 ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM;
            after(2, () -> clients.put(cluster.anyMachine(), key, level, null, _ -> ended.run()));
        }
        after(3, () -> compareAndSet(key, version, CHAIN_LENGTH, ended));
        after(20, () -> clients.once(key, Action.get(), new byte[0], _ -> {}));
    }

    private void compareAndSet(String key, long version, int left, Runnable ended) {
        if (left == 0) {
            ended.run();
            return;
        }
        clients.put(cluster.anyMachine(), key, ConsistencyLevel.STRONG, version, put -> {
            long current = switch (put.outcome) {
                case Outcome.Applied applied -> applied.version();
                case Outcome.NotApplied(var reason, var _, var _, long present, var _, var _, var _, var _)
                when reason == Reason.VERSION_MISMATCH -> present;
                case null, default -> version;
            };
            after(100, () -> compareAndSet(key, current, left - 1, ended));
        });
    }

    private void readUntilAnswered(String key) {
        clients.once(key, Action.get(), new byte[0], read -> {
            if (read.isSuccessfulRead()) {
                unfinishedKeys--;
            } else {
                after(200, () -> readUntilAnswered(key));
            }
        });
    }

    /** The stalls are too short for the failure detector, so writes keep waiting for the replica. */
    private void stallLink() {
        SimMachine from = cluster.anyMachine();
        SimMachine to = cluster.anyMachine();
        if (from == to) {
            stallLink();
        } else if (unfinishedKeys > 0) {
            cluster.trace.log("fault", () -> "the link from " + from.name + " to " + to.name + " stalls");
            cluster.network.partitionOneWay(from.name, to.name);
            after(350, () -> {
                cluster.network.heal(from.name, to.name);
                stallLink();
            });
        }
    }

    private void changeLeaders() {
        if (unfinishedKeys > 0) {
            SimMachine machine = cluster.anyMachine();
            cluster.trace.log("fault", () -> machine.name + " transfers its leaderships");
            machine.post(core -> core.groups().transferLeadership(() -> {}));
            after(150, this::changeLeaders);
        }
    }

    private void after(int maxMillis, Runnable task) {
        cluster.world.at(random.nextLong(maxMillis * MILLIS), task);
    }
}
