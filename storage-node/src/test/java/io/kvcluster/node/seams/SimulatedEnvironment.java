package io.kvcluster.node.seams;

import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.TestMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs loops, workers and timers on one thread with a virtual clock. Each step runs the next task of a loop or worker
 * chosen by a seeded generator, so every interleaving of tasks is possible and reproducible.
 */
public final class SimulatedEnvironment implements Environment {
    private final MemoryBudget memory = TestMemory.ample();
    private static final long WALL_START = 1_700_000_000_000L;

    private final SplittableRandom random;
    private final Disk disk;
    private final String bootId;
    private final List<TaskQueue> queues = new ArrayList<>();
    private final PriorityQueue<PendingTimer> timers = new PriorityQueue<>(
            Comparator.<PendingTimer>comparingLong(due -> due.at).thenComparingLong(due -> due.order));
    private long nanos;
    private long timersCreated;
    private TaskQueue running;
    private double cpuLoad;

    public SimulatedEnvironment(long seed, Disk disk, String bootId) {
        this.random = new SplittableRandom(seed);
        this.disk = disk;
        this.bootId = bootId;
    }

    /**
     * Runs tasks until the condition holds, and advances time whenever no task is ready.
     *
     * @throws AssertionError after too many steps
     */
    public void runUntil(BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps > 2_000_000) {
                throw new AssertionError("nothing led to the condition in " + steps + " steps");
            }
            step();
        }
    }

    /** Runs all tasks and timers that are due within the duration, in nanoseconds. */
    public void runFor(long duration) {
        long end = nanos + duration;
        while (isBusy() || (!timers.isEmpty() && timers.peek().at <= end)) {
            step();
        }
        nanos = end;
    }

    public void setCpuLoad(double load) {
        cpuLoad = load;
    }

    /** Stalls the loops and workers with this name. */
    public void stopWorkers(String name) {
        queues.stream().filter(lane -> lane.name.equals(name)).forEach(lane -> lane.stopped = true);
    }

    public void startWorkers(String name) {
        queues.stream().filter(lane -> lane.name.equals(name)).forEach(lane -> lane.stopped = false);
    }

    public void step() {
        int ready = 0;
        for (TaskQueue lane : queues) {
            ready += lane.isReady() ? 1 : 0;
        }
        if (ready > 0) {
            runOne(random.nextInt(ready));
            return;
        }
        PendingTimer due = timers.poll();
        if (due == null) {
            throw new AssertionError("nothing will ever happen again");
        }
        nanos = Math.max(nanos, due.at);
        if (!due.cancelled) {
            due.lane.tasks.add(due.task);
        }
    }

    private void runOne(int ready) {
        int left = ready;
        for (TaskQueue lane : List.copyOf(queues)) {
            if (lane.isReady() && left-- == 0) {
                lane.runOne();
                return;
            }
        }
    }

    private boolean isBusy() {
        return queues.stream().anyMatch(TaskQueue::isReady);
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long wallMillis() {
                return WALL_START + nanos / 1_000_000;
            }

            @Override
            public long nanos() {
                return nanos;
            }
        };
    }

    @Override
    public RandomGenerator newRandom(String purpose) {
        return random.split();
    }

    @Override
    public Loop newLoop(String name, int mailbox) {
        TaskQueue lane = new TaskQueue(name, mailbox);
        queues.add(lane);
        return lane;
    }

    @Override
    public Worker newWorker(String name, int threads, int queue) {
        TaskQueue lane = new TaskQueue(name, queue);
        queues.add(lane);
        return new Worker() {
            @Override
            public boolean offer(Runnable task) {
                return lane.offer(task);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public double cpuLoad() {
        return cpuLoad;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public String bootId() {
        return bootId;
    }

    @Override
    public void halt(int exitCode, String why) {
        throw new ProcessHalted(exitCode, why);
    }

    private final class TaskQueue implements Loop {
        private final String name;
        private final int capacity;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private boolean stopped;

        private TaskQueue(String name, int capacity) {
            this.name = name;
            this.capacity = capacity;
        }

        private boolean isReady() {
            return !stopped && !tasks.isEmpty();
        }

        private void runOne() {
            TaskQueue before = running;
            running = this;
            try {
                tasks.remove().run();
            } finally {
                running = before;
            }
        }

        @Override
        public boolean offer(Runnable task) {
            return tasks.size() < capacity && tasks.add(task);
        }

        @Override
        public void post(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer schedule(long delay, Runnable task) {
            PendingTimer due = new PendingTimer(this, nanos + Math.max(0, delay), timersCreated++, task);
            timers.add(due);
            return () -> due.cancelled = true;
        }

        @Override
        public boolean isCurrent() {
            return running == this;
        }

        @Override
        public int depth() {
            return tasks.size();
        }
    }

    private static final class PendingTimer {
        private final TaskQueue lane;
        private final long at;
        private final long order;
        private final Runnable task;
        private boolean cancelled;

        private PendingTimer(TaskQueue lane, long at, long order, Runnable task) {
            this.lane = lane;
            this.at = at;
            this.order = order;
            this.task = task;
        }
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }
}
