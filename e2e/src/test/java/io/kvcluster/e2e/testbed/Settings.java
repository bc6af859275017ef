package io.kvcluster.e2e.testbed;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of a run: system properties {@code e2e.*}. */
public final class Settings {
    private Settings() {}

    /** {@code local}, {@code kubernetes} or {@code k3s}. */
    static String target() {
        return text("target").orElse("local");
    }

    static String namespace() {
        return text("namespace").orElse("kv-e2e");
    }

    /** Returns the configured kubeconfig or {@code KUBECONFIG}; empty means the default location. */
    static Optional<Path> kubeconfig() {
        return text("kubeconfig")
                .or(() -> Optional.ofNullable(System.getenv("KUBECONFIG")))
                .map(Path::of);
    }

    static String operatorImage() {
        return text("operatorImage").orElse("kvcluster/operator:dev");
    }

    static String nodeImage() {
        return text("nodeImage").orElse("kvcluster/storage-node:dev");
    }

    static Path chart() {
        return Path.of(text("chart").orElse("../helm/kvcluster"));
    }

    /** Returns false if an existing operator already watches the namespace. */
    static boolean installOperator() {
        return switch (text("operator").orElse("install")) {
            case "install" -> true;
            case "found" -> false;
            default -> throw new IllegalArgumentException("e2e.operator must be install or found");
        };
    }

    /** Returns true if pods must be reached by port forwarding. */
    static boolean portForward() {
        return text("access").orElse("auto").equals("port-forward");
    }

    /** Returns the zones to use; empty means the zones in the labels of the Kubernetes nodes. */
    static Optional<List<String>> zones() {
        return text("zones").map(zones -> List.of(zones.split(",")));
    }

    static List<String> requiredAbilities() {
        return text("require").map(labels -> List.of(labels.split(","))).orElse(List.of());
    }

    /** Returns true if Failsafe runs scenarios by name instead of by tag. */
    static boolean scenariosAreNamed() {
        return System.getProperty("it.test") != null;
    }

    static FaultCommands faultCommands() {
        return text("faults").map(Path::of).map(FaultCommands::read).orElse(FaultCommands.NONE);
    }

    /**
     * Returns the assumed slowdown relative to two idle cores. Time limits are multiplied by it, and required rates
     * divided.
     */
    public static long slowness() {
        return number("slowness", 1);
    }

    /** Returns the time limit of the warm-up in scenarios that set none. The default, 0, disables it. */
    public static int warmUpSeconds() {
        String seconds = text("warmUp").orElse("0");
        if (!seconds.matches("[0-9]{1,3}") || Integer.parseInt(seconds) > 600) {
            throw new IllegalArgumentException(
                    "e2e.warmUp is " + seconds + ", but must be a number of seconds from 0 to 600");
        }
        return Integer.parseInt(seconds);
    }

    /** Returns the address at which pods reach this machine. */
    public static String host() {
        return text("s3.host").orElse("127.0.0.1");
    }

    /** Returns the API server's audit log, in JSON Lines format. */
    public static Optional<Path> auditLog() {
        return text("auditLog").map(Path::of);
    }

    /** Returns the directory for measurements; if empty, they are only printed. */
    public static Optional<Path> results() {
        return text("results").map(Path::of);
    }

    public static long number(String name, long otherwise) {
        return text(name).map(Long::parseLong).orElse(otherwise);
    }

    public static Optional<String> text(String name) {
        return Optional.ofNullable(System.getProperty("e2e." + name)).filter(value -> !value.isBlank());
    }
}
