package io.kvcluster.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a program's AOT cache (JEP 483, 514 and 515) from a training run. The cache holds loaded and linked classes
 * and method profiles. It halves startup time and startup CPU time, which matters most when several JVMs start
 * together. If the cache is missing or the JVM rejects it, the program still starts, but more slowly.
 */
final class AotCache {
    private static final Logger LOG = LoggerFactory.getLogger(AotCache.class);
    /** Generous, because a training in the background gets only spare CPU time. */
    private static final int TRAINING_TIMEOUT_SECONDS = 900;

    /** Name of the file in the training run's directory that receives the program's output. */
    static final String OUTPUT = "output";

    /** Keeps machine code out of the cache, because the JVM would run it on a CPU that lacks features of the build machine. */
    private static final List<String> PORTABILITY_FLAGS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");

    /** The training run must use the same garbage collector as later runs. */
    private static final List<String> FLAGS = List.of("-Xmx256m", "-XX:+UseSerialGC");

    private AotCache() {}

    /** A training run: a run of the program with a representative workload. */
    @FunctionalInterface
    interface TrainingRun {
        /**
         * Runs the program and stops it gracefully, because the JVM writes the cache on exit.
         *
         * @param java command prefix; append further flags, the class path, the main class and its arguments
         * @param folder working directory, deleted afterwards; its {@link #OUTPUT} file is logged if the run fails
         * @return whether the run succeeded
         */
        boolean run(List<String> java, Path folder) throws Exception;
    }

    /** Returns whether the cache exists and no program file is newer. */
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

    /**
     * Runs the training run and installs the cache. The cache gets the time of the start, so that it is stale if the
     * program was rebuilt meanwhile.
     *
     * @return whether the cache was created
     */
    static boolean create(Path cache, TrainingRun trainingRun) {
        @Nullable Path folder = null;
        try {
            // Use the target's file system so that the move is atomic and no JVM reads a partial cache.
            folder = Files.createTempDirectory(cache.toAbsolutePath().getParent(), "start-cache");
            FileTime start = Files.getLastModifiedTime(folder);
            Path tempCache = folder.resolve("cache");
            List<String> java = new ArrayList<>();
            java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            java.addAll(FLAGS);
            java.addAll(PORTABILITY_FLAGS);
            java.add("-XX:AOTCacheOutput=" + tempCache);
            boolean succeeded = trainingRun.run(java, folder);
            if (succeeded && Files.exists(tempCache)) {
                Files.move(Files.setLastModifiedTime(tempCache, start), cache, StandardCopyOption.ATOMIC_MOVE);
                return true;
            }
            Path output = folder.resolve(OUTPUT);
            LOG.warn(
                    "event=no-start-cache reason=\"{}\" output=\"{}\"",
                    succeeded ? "the JVM did not write the AOT cache" : "the training run failed",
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

    /** Returns whether the process exits in time with code 0. A timeout or an interrupt kills it. */
    static boolean awaitSuccess(Process program) throws InterruptedException {
        try {
            return program.waitFor(TRAINING_TIMEOUT_SECONDS, TimeUnit.SECONDS) && program.exitValue() == 0;
        } finally {
            if (program.isAlive()) {
                program.descendants().forEach(ProcessHandle::destroyForcibly);
                program.destroyForcibly().waitFor();
            }
        }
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
