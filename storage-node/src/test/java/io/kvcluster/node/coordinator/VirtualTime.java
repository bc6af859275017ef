package io.kvcluster.node.coordinator;

import io.kvcluster.node.seams.Loop;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** The event queue of a simulated cluster. Events run in a deterministic order. */
final class VirtualTime {
    private record Event(long at, long sequence, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long sequence;

    long now() {
        return now;
    }

    void at(long time, Runnable task) {
        events.add(new Event(Math.max(time, now), sequence++, task));
    }

    void after(long nanos, Runnable task) {
        at(now + nanos, task);
    }

    /** Runs events until the condition holds or the queue is empty. */
    void runUntil(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            Event next = events.poll();
            if (next == null) {
                return;
            }
            now = next.at;
            next.task.run();
        }
    }

    /** An event loop of one process. Its tasks are dropped after a crash and deferred during a pause. */
    final class ProcessLoop implements Loop {
        private final BooleanSupplier alive;
        private final java.util.function.LongSupplier pausedUntil;

        ProcessLoop(BooleanSupplier alive, java.util.function.LongSupplier pausedUntil) {
            this.alive = alive;
            this.pausedUntil = pausedUntil;
        }

        @Override
        public boolean offer(Runnable task) {
            post(task);
            return true;
        }

        @Override
        public void post(Runnable task) {
            at(now, () -> run(task));
        }

        private void run(Runnable task) {
            if (!alive.getAsBoolean()) {
                return;
            }
            if (pausedUntil.getAsLong() > now) {
                at(pausedUntil.getAsLong(), () -> run(task));
            } else {
                task.run();
            }
        }

        @Override
        public Timer schedule(long nanos, Runnable task) {
            boolean[] cancelled = new boolean[1];
            at(
                    now + nanos,
                    () -> run(() -> {
                        if (!cancelled[0]) {
                            task.run();
                        }
                    }));
            return () -> cancelled[0] = true;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public int depth() {
            return 0;
        }
    }
}
