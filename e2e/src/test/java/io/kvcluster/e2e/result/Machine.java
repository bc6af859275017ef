package io.kvcluster.e2e.result;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Describes the machine that runs the tests, for results pages. */
public final class Machine {
    private Machine() {}

    /** Returns the CPU model and the core count, for example "AMD EPYC 7B13, 2 cores". */
    public static String describe() {
        return cpuModel() + ", " + Runtime.getRuntime().availableProcessors() + " cores";
    }

    private static String cpuModel() {
        String unknown = "unknown " + System.getProperty("os.arch") + " CPU";
        try {
            return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse(unknown);
        } catch (IOException notLinux) {
            return unknown;
        }
    }
}
