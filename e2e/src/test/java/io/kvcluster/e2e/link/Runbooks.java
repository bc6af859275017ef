package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Kubectl;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Executes the numbered steps of the documentation in bash. */
final class Runbooks {
    private static final String REGIONS = "guides/regions.md";
    private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final Pattern NAMES = Pattern.compile("east|west|EAST|WEST");
    private static final Map<String, String> OTHER_NAME =
            Map.of("east", "west", "west", "east", "EAST", "WEST", "WEST", "EAST");

    private final Regions regions;
    private final Path directory;
    private final Path kubeconfig;
    private final Map<String, String> variables = new HashMap<>();

    /** @param directory the working directory of the commands */
    Runbooks(Regions regions, Path directory) throws IOException {
        this.regions = regions;
        this.directory = directory;
        this.kubeconfig = Files.writeString(
                directory.resolve("kubeconfig"), regions.east().target().kubeconfig());
    }

    /** Runs steps of the section with this heading, each of which must succeed. */
    void run(String heading, int... steps) throws IOException, InterruptedException {
        for (int step : steps) {
            execute(commands(REGIONS, heading, step));
        }
    }

    /** Runs the steps with the names of the two clusters exchanged. */
    void runExchanged(String heading, int... steps) throws IOException, InterruptedException {
        for (int step : steps) {
            execute(NAMES.matcher(commands(REGIONS, heading, step))
                    .replaceAll(name -> Objects.requireNonNull(OTHER_NAME.get(name.group()))));
        }
    }

    /** Runs a step of another page for the given cluster instead of {@code demo}, and returns its output. */
    String runFor(Cluster cluster, String page, String heading, int step) throws IOException, InterruptedException {
        return execute(commands(page, heading, step)
                .replace(
                        " demo",
                        " " + cluster.name() + " --namespace="
                                + cluster.target().namespace()));
    }

    /** Sets a shell variable for the later steps. */
    void set(String variable, String value) {
        variables.put(variable, value);
    }

    private static String commands(String page, String heading, int step) throws IOException {
        String section = find(
                Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "$(.*?)(?=^#|\\z)"),
                Files.readString(Path.of("../docs", page)),
                "the section " + heading);
        String name = "step " + step + " of " + heading;
        String text = find(Pattern.compile("(?ms)^" + step + "\\. (.*?)(?=^\\S|\\z)"), section, name);
        return find(COMMANDS, text, "commands in " + name).stripIndent();
    }

    private static String find(Pattern pattern, String text, String description) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as("the documentation has %s", description).isTrue();
        return matcher.group(1);
    }

    /** Adds the target's pod template to manifests, disables their warm-up, and replaces the forwarded ports by proxies. */
    private String adapt(String commands) {
        String podTemplate = Serialization.asJson(regions.east().target().podTemplate());
        return commands.replace("\nspec:\n", "\nspec:\n  warmUpSeconds: 0\n  podTemplate: " + podTemplate + "\n")
                .replace(
                        "localhost:50051",
                        regions.proxyTo(regions.east()).address().toString())
                .replace(
                        "localhost:50061",
                        regions.proxyTo(regions.west()).address().toString());
    }

    private String execute(String commands) throws IOException, InterruptedException {
        Path log = directory.resolve("output");
        ProcessBuilder bash = new ProcessBuilder("bash", "-euo", "pipefail", "-c", adapt(commands))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        setVariables(bash.environment());
        Process process = bash.start();
        try {
            boolean exited = process.waitFor(regions.east().target().patience());
            String transcript = commands + Files.readString(log);
            System.out.print(transcript);
            assertThat(exited && process.exitValue() == 0)
                    .as(() -> "success of:\n" + transcript + "\neast: "
                            + regions.east().status() + "\nwest: "
                            + regions.west().status())
                    .isTrue();
            return Files.readString(log);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private void setVariables(Map<String, String> environment) {
        environment.putAll(variables);
        environment.put("KUBECONFIG", kubeconfig.toString());
        environment.merge("PATH", Kubectl.programDirectories(), (path, first) -> first + File.pathSeparator + path);
        for (Cluster cluster : List.of(regions.east(), regions.west())) {
            String variable = cluster.name().toUpperCase(Locale.ROOT);
            environment.put(variable, "--namespace=" + cluster.target().namespace());
            environment.put(variable + "_ADDRESS", regions.addressOf(cluster).toString());
        }
    }
}
