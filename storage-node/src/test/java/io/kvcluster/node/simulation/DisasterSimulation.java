package io.kvcluster.node.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

/** Runs a random sequence of the steps of a {@link DisasterScript}. */
final class DisasterSimulation {
    private final DisasterScript script;
    private final RandomGenerator random;

    private DisasterSimulation(DisasterScript script) {
        this.script = script;
        this.random = script.random;
    }

    static Simulation.Result run(long seed, boolean traced) {
        DisasterScript script =
                new DisasterScript(new SimRun(seed, traced), seed % 3 == 0 ? LinkScript.SHARED : List.of());
        try {
            new DisasterSimulation(script).run();
        } catch (RuntimeException | AssertionError thrown) {
            script.east.cluster.reportViolation("the run threw", thrown);
        }
        return Simulation.Result.of(
                        script.east.cluster,
                        List.of(),
                        true,
                        script.east.ring().epoch() + script.west.ring().epoch())
                .withReplay("KIND=DISASTER");
    }

    private void run() {
        script.link.wan.setLatencyMillis(1 + random.nextInt(40));
        work();
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            survivableDisaster();
        }
        script.awaitHealthy();
        if (random.nextInt(3) == 0) {
            script.assertCopiesSurvive(() -> loseData(script.east));
        } else {
            script.status.checkNewBackup(anyCluster());
            script.drain();
        }
        if (random.nextInt(4) == 0) {
            script.recreatePrimary();
        } else {
            script.failOver();
        }
    }

    private void survivableDisaster() {
        MoveScript cluster = anyCluster();
        int kind = random.nextInt(13);
        script.east.cluster.trace.log(
                "disaster", () -> kind + " of " + cluster.ring().cluster());
        switch (kind) {
            case 0 -> outage(script.link.wan::cut, script.link.wan::heal);
            case 1 ->
                outage(
                        () -> StatusCheck.archive(cluster).setAvailable(false),
                        () -> StatusCheck.archive(cluster).setAvailable(true));
            case 2 -> script.emptyArchive(cluster);
            case 3 -> script.changeArchive(cluster);
            case 4 -> script.stepClocks(-(3_000 + random.nextInt(6_000)));
            case 5 -> script.stepClocks(3_000 + random.nextInt(900_000));
            case 6 -> script.fillOneDisk(script.east.cluster.anyMachine());
            case 7 -> {
                SimMachine one = script.east.cluster.anyMachine();
                script.breakLink(one, script.east.othersThan(one).get(random.nextInt(2)));
            }
            case 8 ->
                script.fillAndEmptyDisks(FullDisks.Deletes.values()[random.nextInt(FullDisks.Deletes.values().length)]);
            default -> {
                script.link.wan.setFaultPercent(random.nextInt(3) * 5);
                loseData(script.west);
                script.link.wan.setFaultPercent(0);
            }
        }
    }

    private void outage(Runnable begin, Runnable end) {
        begin.run();
        work();
        script.observe(random.nextInt(7_000));
        script.restart(anyCluster());
        end.run();
    }

    private void loseData(MoveScript cluster) {
        boolean rollback = random.nextBoolean();
        script.east.cluster.trace.log(
                "disaster", () -> cluster.ring().cluster() + (rollback ? " is rolled back" : " loses volumes"));
        if (rollback) {
            script.rollBack(cluster, this::work);
        } else {
            script.loseVolumes(cluster, 2 + random.nextInt(2), script::write);
        }
    }

    /** Writes, and sometimes collects the tombstones. */
    private void work() {
        script.write();
        if (random.nextInt(3) == 0) {
            script.link.repair();
        }
    }

    private MoveScript anyCluster() {
        return random.nextBoolean() ? script.east : script.west;
    }
}
