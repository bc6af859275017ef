package io.kvcluster.node.seams;

import io.kvcluster.node.seams.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The environment of one simulated process, from start to exit. Its loops and workers can be paused and resumed, or
 * killed permanently.
 */
public final class SimEnvironment implements Environment {
    /**
     * From this seed on, processes may report a high CPU load. Lower seeds report none, so they still reproduce the
     * same runs.
     */
    public static final long FIRST_BUSY_SEED = 1_000_000;

    /** The memory of a 512Mi pod. */
    private static final long HEAP_BYTES = 197L << 20;

    private static final long DIRECT_BYTES = 76L << 20;

    private final SimWorld world;
    private final SimClock clock;
    private final Disk disk;
    private final MemoryBudget memory;
    private final String name;
    private final String bootId;
    private final Consumer<Throwable> onDeath;
    private final List<SimLoop> loops = new ArrayList<>();
    private final RandomGenerator loadRandom;

    /**
     * @param name the process name, used to seed random generators and in diagnostics
     * @param bootId the machine's boot ID, which changes only after a power cut
     * @param onDeath receives the throwable that terminated the process: {@link PowerCut}, {@link ProcessHalted} or a
     *     bug
     */
    public SimEnvironment(
            SimWorld world, SimClock clock, Disk disk, String name, String bootId, Consumer<Throwable> onDeath) {
        this.world = world;
        this.clock = clock;
        this.disk = disk;
        this.memory = new MemoryBudget(HEAP_BYTES, DIRECT_BYTES, clock);
        this.name = name;
        this.bootId = bootId;
        this.onDeath = onDeath;
        this.loadRandom = newRandom("processor load");
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public RandomGenerator newRandom(String purpose) {
        return world.newRandom(name + " " + purpose);
    }

    @Override
    public SimLoop newLoop(String loop, int mailbox) {
        SimLoop made = new SimLoop(world, name + "/" + loop, mailbox, clock::worldNanos, onDeath);
        loops.add(made);
        return made;
    }

    /** Always simulates one thread, regardless of {@code threads}. */
    @Override
    public Worker newWorker(String worker, int threads, int queue) {
        SimLoop loop = newLoop(worker, queue);
        return new Worker() {
            @Override
            public boolean offer(Runnable task) {
                return loop.offer(task);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public double cpuLoad() {
        return world.seed() < FIRST_BUSY_SEED || loadRandom.nextInt(3) == 0 ? 0 : 1;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public String bootId() {
        return bootId;
    }

    @Override
    public void halt(int exitCode, String why) {
        throw new ProcessHalted(exitCode, why);
    }

    public void pause() {
        loops.forEach(SimLoop::pause);
    }

    public void resume() {
        loops.forEach(SimLoop::resume);
    }

    public void kill() {
        loops.forEach(SimLoop::kill);
    }
}
