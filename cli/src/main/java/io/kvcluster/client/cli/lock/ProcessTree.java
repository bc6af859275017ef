package io.kvcluster.client.cli.lock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A command and its descendants. They stay in the caller's process group, so that they can use the terminal, and must
 * therefore be found one by one. On Linux, an inherited environment variable also identifies descendants whose parent
 * has exited.
 */
final class ProcessTree {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A process in uninterruptible sleep can outlive SIGKILL, but runs no more code. */
    private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Set<ProcessHandle> members = new LinkedHashSet<>();
    private final String marker;

    /** @param marker the name of an environment variable that only this command has */
    ProcessTree(long pid, String marker) {
        this.marker = marker;
        ProcessHandle.of(pid).ifPresent(members::add);
    }

    void signal(Signals.Signal signal) {
        refresh();
        if (signal == Signals.Signal.TERM) {
            members.forEach(ProcessHandle::destroy);
            return;
        }
        members.forEach(member -> ChildProcess.kill(member.pid(), signal));
    }

    /** Sends SIGTERM, waits up to the grace period for all processes to exit, and kills the rest. */
    void terminate(Duration grace) {
        long killAtNanos = System.nanoTime() + grace.toNanos();
        signal(Signals.Signal.TERM);
        while (killAtNanos - System.nanoTime() > 0 && members.stream().anyMatch(ProcessTree::isRunning)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        long giveUpNanos = System.nanoTime() + KILL_TIMEOUT_NANOS;
        refresh();
        while (!members.isEmpty() && giveUpNanos - System.nanoTime() > 0) {
            members.forEach(ProcessHandle::destroyForcibly);
            LockSupport.parkNanos(POLL_NANOS);
            refresh();
        }
    }

    private void refresh() {
        members.removeIf(member -> !isRunning(member));
        Map<ProcessHandle, List<ProcessHandle>> children = new HashMap<>();
        ProcessHandle.allProcesses().forEach(process -> {
            process.parent()
                    .ifPresent(parent -> children.computeIfAbsent(parent, _ -> new ArrayList<>())
                            .add(process));
            if (procFile(process, "environ").contains(marker + "=")) {
                members.add(process);
            }
        });
        Queue<ProcessHandle> parents = new ArrayDeque<>(members);
        while (!parents.isEmpty()) {
            for (ProcessHandle child : children.getOrDefault(parents.remove(), List.of())) {
                if (isRunning(child) && members.add(child)) {
                    parents.add(child);
                }
            }
        }
    }

    /** The JDK counts zombies as alive, and a container may have no init process that reaps them. */
    private static boolean isRunning(ProcessHandle process) {
        String status = procFile(process, "status");
        return process.isAlive() && !(status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n"));
    }

    /** Empty if the process has exited or belongs to another user, or if this is not Linux. */
    private static String procFile(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), name), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
