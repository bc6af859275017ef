package io.kvcluster.client.cli.lock;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.kvcluster.client.cli.common.Caller;
import io.kvcluster.client.cli.common.LibcFunction;
import io.kvcluster.client.cli.common.NativeText;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A command that is started with {@code posix_spawnp}, because {@link ProcessBuilder} closes inherited file descriptors
 * and cannot pass undecodable bytes. The constants are the same on Linux and macOS.
 */
final class ChildProcess {
    /** A shell reports death by signal N as this exit code plus N. */
    static final int SIGNAL_BASE = 128;

    private static final int ENOENT = 2;
    private static final int ENOEXEC = 8;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;
    private static final short POSIX_SPAWN_SETSIGMASK = 8;
    /** Enough for posix_spawnattr_t and sigset_t. */
    private static final int STRUCT_LONGS = 128;

    private static final LibcFunction SPAWN =
            LibcFunction.returningInt("posix_spawnp", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    private static final LibcFunction INIT = LibcFunction.returningInt("posix_spawnattr_init", ADDRESS);
    private static final LibcFunction SET_MASK =
            LibcFunction.returningInt("posix_spawnattr_setsigmask", ADDRESS, ADDRESS);
    private static final LibcFunction SET_FLAGS =
            LibcFunction.returningInt("posix_spawnattr_setflags", ADDRESS, JAVA_SHORT);
    private static final LibcFunction WAITPID = LibcFunction.returningInt("waitpid", JAVA_INT, ADDRESS, JAVA_INT);
    private static final LibcFunction KILL = LibcFunction.returningInt("kill", JAVA_INT, JAVA_INT);
    private static final LibcFunction FCNTL = new LibcFunction(
            "fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), Linker.Option.firstVariadicArg(2));

    private final int pid;
    private final CompletableFuture<Integer> exitCode;

    /** The command could not be started. */
    static final class StartFailure extends Exception {
        private static final long serialVersionUID = 1;
        private final int errno;

        StartFailure(String program, int errno) {
            super("cannot run '" + program + "': " + describe(errno));
            this.errno = errno;
        }

        boolean isNotFound() {
            return errno == ENOENT;
        }

        private static String describe(int errno) {
            LibcFunction strerror = new LibcFunction("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));
            return ((MemorySegment) strerror.call(errno))
                    .reinterpret(Integer.MAX_VALUE)
                    .getString(0);
        }
    }

    private ChildProcess(int pid) {
        this.pid = pid;
        this.exitCode = CompletableFuture.supplyAsync(
                () -> waitFor(pid), Thread.ofPlatform().daemon().name("kv-lock-wait")::start);
    }

    /** Returns false if the program certainly does not exist. */
    static boolean mayExist(String program) {
        if (!NativeText.isText(program)) {
            return true;
        }
        if (program.contains("/")) {
            return Files.exists(Path.of(program));
        }
        String path = System.getenv("PATH");
        return path == null
                || Arrays.stream(path.split(":", -1)).anyMatch(directory -> Files.exists(Path.of(directory, program)));
    }

    /** All strings are {@link NativeText}. */
    static ChildProcess start(List<String> command, Map<String, String> environment) throws StartFailure {
        try (Arena arena = Arena.ofConfined()) {
            // Java threads block SIGQUIT, and the command would inherit that.
            MemorySegment attributes = arena.allocate(JAVA_LONG, STRUCT_LONGS);
            INIT.call(attributes);
            SET_MASK.call(attributes, arena.allocate(JAVA_LONG, STRUCT_LONGS));
            SET_FLAGS.call(attributes, POSIX_SPAWN_SETSIGMASK);
            MemorySegment pid = arena.allocate(JAVA_INT);
            MemorySegment argv = strings(arena, command);
            MemorySegment envp = strings(
                    arena,
                    environment.entrySet().stream()
                            .map(variable -> variable.getKey() + "=" + variable.getValue())
                            .toList());
            closeOwnDescriptorsOnExec();
            int errno = (int) SPAWN.call(pid, argv.get(ADDRESS, 0), MemorySegment.NULL, attributes, argv, envp);
            if (errno == ENOEXEC) { // a script without "#!"
                argv = strings(
                        arena,
                        Stream.concat(Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\""), command.stream())
                                .toList());
                errno = (int) SPAWN.call(pid, argv.get(ADDRESS, 0), MemorySegment.NULL, attributes, argv, envp);
            }
            if (errno != 0) {
                throw new StartFailure(command.getFirst(), errno);
            }
            return new ChildProcess(pid.get(JAVA_INT, 0));
        }
    }

    static void kill(long pid, Signals.Signal signal) {
        KILL.call((int) pid, signal.number());
    }

    long pid() {
        return pid;
    }

    CompletableFuture<Integer> exitCode() {
        return exitCode;
    }

    /** If the command inherited the pipe to the watchdog, the watchdog would not notice that this JVM was killed. */
    private static void closeOwnDescriptorsOnExec() {
        List<String> inherited = Caller.descriptors();
        for (String descriptor : Objects.requireNonNull(new File("/dev/fd").list(), "cannot list /dev/fd")) {
            if (!inherited.contains(descriptor)) {
                FCNTL.call(Integer.parseInt(descriptor), F_SETFD, FD_CLOEXEC);
            }
        }
    }

    private static MemorySegment strings(Arena arena, List<String> words) {
        MemorySegment array = arena.allocate(ADDRESS, words.size() + 1L);
        for (int i = 0; i < words.size(); i++) {
            byte[] bytes = NativeText.encode(words.get(i));
            array.setAtIndex(ADDRESS, i, arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(bytes, bytes.length + 1)));
        }
        return array;
    }

    private static int waitFor(int pid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_INT);
            while ((int) WAITPID.call(pid, result, 0) != pid) { // A signal can interrupt the call.
                if (ProcessHandle.of(pid).isEmpty()) {
                    throw new IllegalStateException("the exit code of process " + pid + " is not available");
                }
            }
            int status = result.get(JAVA_INT, 0);
            int signal = status & 0x7f;
            return signal == 0 ? (status >> 8) & 0xff : SIGNAL_BASE + signal;
        }
    }
}
