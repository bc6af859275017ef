package io.kvcluster.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM's AOT cache of a program (JEP 483, 514 and 515): its classes, loaded and linked, and the profiles of their hot methods, from a
 * rehearsal of the program. It halves the time and the CPU of a start, which counts most where several programs start at once. Without
 * it, or when the JVM refuses it, programs start slowly.
 */
final class StartCache {
    private static final Logger LOG = LoggerFactory.getLogger(StartCache.class);
    private static final int PATIENCE_SECONDS = 180;
    /** File with the output of the program, in the folder of its rehearsal. */
    static final String OUTPUT = "output";

    /** Keeps machine code out of the cache, because the JVM would run it on a CPU that lacks features of the build machine. */
    private static final List<String> PORTABLE = List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");

    /** The collector must be the one of the later starts. */
    private static final List<String> FLAGS = List.of("-Xmx256m", "-XX:+UseSerialGC");

    private StartCache() {}

    /** A run of the program that resembles its later work (the JDK says "training run"). */
    @FunctionalInterface
    interface Rehearsal {
        /**
         * Ends the program in order: the JVM writes the cache as it ends.
         *
         * @param java the beginning of the command: flags follow, then class path, main class and arguments
         * @param folder working folder, deleted afterwards; its file {@link #OUTPUT} is logged when the rehearsal fails
         * @return whether it did all that it should
         */
        boolean run(List<String> java, Path folder) throws Exception;
    }

    /** The newest of the program's files is not newer than the cache. */
    static boolean isFresh(Path cache, List<Path> program) throws IOException {
        if (!Files.exists(cache)) {
            return false;
        }
        for (Path file : program) {
            if (Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(cache)) > 0) {
                return false;
            }
        }
        return true;
    }

    /** Blocks for some 30 s. @return whether the file is there now */
    static boolean make(Path cache, Rehearsal rehearsal) {
        @Nullable Path folder = null;
        try {
            // beside its place: within one file system the move is one step, so no program starts with half a cache
            folder = Files.createTempDirectory(cache.toAbsolutePath().getParent(), "start-cache");
            Path made = folder.resolve("cache");
            List<String> java = new ArrayList<>();
            java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            java.addAll(FLAGS);
            java.addAll(PORTABLE);
            java.add("-XX:AOTCacheOutput=" + made);
            boolean succeeded = rehearsal.run(java, folder);
            if (succeeded && Files.exists(made)) {
                Files.move(made, cache, StandardCopyOption.ATOMIC_MOVE);
                return true;
            }
            Path output = folder.resolve(OUTPUT);
            LOG.warn(
                    "event=no-start-cache reason=\"{}\" output=\"{}\"",
                    succeeded ? "the JVM wrote none" : "the program failed",
                    Files.exists(output) ? Files.readString(output) : "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn("event=no-start-cache reason=\"{}\"", e.toString());
        } finally {
            delete(folder);
        }
        return false;
    }

    /** @return whether the program ended by itself and all was well */
    static boolean succeeds(Process program) throws InterruptedException {
        boolean ended = program.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (!ended) {
            program.descendants().forEach(ProcessHandle::destroyForcibly);
            program.destroyForcibly().waitFor();
        }
        return ended && program.exitValue() == 0;
    }

    private static void delete(@Nullable Path folder) {
        if (folder == null) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            LOG.debug("event=left-behind path={} why=\"{}\"", folder, e.toString());
        }
    }
}
