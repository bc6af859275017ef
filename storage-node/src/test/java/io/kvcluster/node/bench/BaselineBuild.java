package io.kvcluster.node.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Runs a benchmark alternately in the commit that recorded the baseline and in the current build. */
final class BaselineBuild {
    private static final int PAIRS = 3;

    private final Path baselineFile;
    private String classPath;

    BaselineBuild(Path baselineFile) {
        this.baselineFile = baselineFile;
    }

    /** Returns the median of the current CPU time divided by the baseline's. The first call builds the baseline. */
    double cpuRatio(String benchmark) {
        try {
            if (classPath == null) {
                classPath = run(List.of("bench/lib/baseline-classpath", baselineFile.toString()));
            }
            double[] ratios = new double[PAIRS];
            for (int pair = 0; pair < PAIRS; pair++) {
                double before = cpuNanos(classPath, benchmark);
                double now = cpuNanos(System.getProperty("java.class.path"), benchmark);
                System.out.printf(Locale.ROOT, "  %s: %.0f ns, baseline commit %.0f ns%n", benchmark, now, before);
                ratios[pair] = now / before;
            }
            Arrays.sort(ratios);
            return ratios[PAIRS / 2];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double cpuNanos(String classPath, String benchmark) throws IOException {
        Path result = Files.createTempFile("kv-regression", ".json");
        try {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            command.addAll(List.of("-cp", classPath, "org.openjdk.jmh.Main", Pattern.quote("." + benchmark) + "$"));
            command.addAll(List.of("-f", "1", "-wi", "3", "-w", "2", "-i", "5", "-r", "1"));
            command.addAll(List.of("-prof", CpuProfiler.class.getName(), "-rf", "json", "-rff", result.toString()));
            run(command);
            return new ObjectMapper()
                    .readTree(result.toFile())
                    .requiredAt("/0/secondaryMetrics/" + CpuProfiler.LABEL + "/scorePercentiles/50.0")
                    .asDouble();
        } finally {
            Files.delete(result);
        }
    }

    /** Returns the standard output of a command that must succeed. */
    private static String run(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException(command.getFirst() + " exited with status " + status + "\n" + output);
        }
        return output.strip();
    }
}
