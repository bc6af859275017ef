package io.kvcluster.node.bench;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Compares CPU time and allocation per operation with a committed baseline file ("make bench SUITE=regression"). Speed varies
 * between machines and over time, so CPU time is normalized by {@link CalibrationBench} from the same run. The
 * calibration does not account for differences in memory, kernel or disk. A benchmark that exceeds the limit is therefore
 * measured again, in alternation with the {@link BaselineBuild}, and that result decides.
 *
 * <p>{@code Regression FILE} exits with status 1 on a regression. {@code Regression FILE write} saves the results as
 * the new baseline.
 */
public final class Regression {
    private static final double MAX_CPU_RATIO = 1.4;
    private static final double MAX_ALLOCATION_RATIO = 1.1;
    /** Allocation differences below this number of bytes are measurement noise. */
    private static final double ALLOCATION_NOISE_BYTES = 32;

    private static final String CALIBRATION = CalibrationBench.class.getSimpleName() + ".calibration";
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /** The cost of one operation. */
    record Cost(double cpuMicros, double allocatedBytes) {}

    private Regression() {}

    public static void main(String[] arguments) throws IOException, RunnerException {
        Path file = Path.of(arguments[0]);
        boolean write = arguments.length > 1 && arguments[1].equals("write");
        if (!write && !Files.exists(file)) {
            System.out.println(file + " does not exist: \"make bench SUITE=regression KEEP=write\" makes it");
            System.exit(2);
        }
        Map<String, Cost> now = measure();
        if (write) {
            Files.writeString(file, JSON.writeValueAsString(now) + "\n");
            System.out.println("written: " + file);
            return;
        }
        Map<String, Cost> before = JSON.readValue(file.toFile(), new TypeReference<TreeMap<String, Cost>>() {});
        System.exit(compare(before, now, new BaselineBuild(file)::cpuRatio) ? 0 : 1);
    }

    private static Map<String, Cost> measure() throws RunnerException {
        Collection<RunResult> results = new Runner(new OptionsBuilder()
                        .include("io\\.kvcluster\\.node\\..*Bench\\.")
                        .forks(1)
                        .warmupIterations(3)
                        .warmupTime(TimeValue.seconds(2))
                        .measurementIterations(5)
                        .measurementTime(TimeValue.seconds(1))
                        .addProfiler(GCProfiler.class)
                        .addProfiler(CpuProfiler.class)
                        .build())
                .run();
        Map<String, Cost> costs = new TreeMap<>();
        for (RunResult result : results) {
            String[] name = result.getParams().getBenchmark().split("\\.");
            costs.put(
                    name[name.length - 2] + "." + name[name.length - 1],
                    new Cost(
                            round(secondary(result, CpuProfiler.LABEL) / 1_000, 10_000),
                            round(secondary(result, "gc.alloc.rate.norm"), 1)));
        }
        return costs;
    }

    /** Returns the median, which ignores iterations disturbed by other activity on the machine. */
    private static double secondary(RunResult result, String label) {
        return result.getSecondaryResults().get(label).getStatistics().getPercentile(50);
    }

    private static double round(double value, int parts) {
        return (double) Math.round(value * parts) / parts;
    }

    /**
     * Prints the comparison. Returns false if a benchmark regressed or a baseline benchmark was not measured. New
     * benchmarks are only listed.
     *
     * @param directRatio measures a benchmark's CPU time relative to the baseline commit, on this machine
     */
    static boolean compare(Map<String, Cost> before, Map<String, Cost> now, ToDoubleFunction<String> directRatio) {
        double speed =
                now.get(CALIBRATION).cpuMicros() / before.get(CALIBRATION).cpuMicros();
        boolean good = true;
        for (Map.Entry<String, Cost> each : now.entrySet()) {
            Cost was = before.get(each.getKey());
            Cost is = each.getValue();
            String verdict = verdict(was, is, speed, () -> directRatio.applyAsDouble(each.getKey()));
            good &= !verdict.startsWith("MORE");
            System.out.printf(
                    Locale.ROOT,
                    "%-32s CPU %9.3f us, was %9.3f; allocated %7.0f bytes, was %7.0f  %s%n",
                    each.getKey(),
                    is.cpuMicros(),
                    was == null ? Double.NaN : was.cpuMicros() * speed,
                    is.allocatedBytes(),
                    was == null ? Double.NaN : was.allocatedBytes(),
                    verdict);
        }
        for (String gone : before.keySet()) {
            if (!now.containsKey(gone)) {
                System.out.println(gone + " is not measured any more");
                good = false;
            }
        }
        return good;
    }

    /** @param speed calibration CPU time on this machine divided by that of the baseline */
    private static String verdict(Cost was, Cost is, double speed, DoubleSupplier directRatio) {
        if (was == null) {
            return "new";
        }
        if (is.allocatedBytes() > was.allocatedBytes() * MAX_ALLOCATION_RATIO + ALLOCATION_NOISE_BYTES) {
            return "MORE ALLOCATED";
        }
        if (is.cpuMicros() > was.cpuMicros() * speed * MAX_CPU_RATIO) {
            double ratio = directRatio.getAsDouble();
            return String.format(
                    Locale.ROOT, "%s%.2f times the baseline commit", ratio > MAX_CPU_RATIO ? "MORE CPU: " : "", ratio);
        }
        return "";
    }
}
