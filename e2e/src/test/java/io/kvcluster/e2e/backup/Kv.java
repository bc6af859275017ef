package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.client.Address;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs {@code bin/kv} against a target. */
record Kv(Target target, Path directory) {
    private static final long LIMIT_MINUTES = 30;
    private static final String OUT = "kv.out";
    private static final String ERR = "kv.err";

    /** Runs a command that uses the Kubernetes API, and returns its JSON output. */
    JsonNode manage(String... arguments) throws IOException, InterruptedException {
        Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), target.kubeconfig());
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--kubeconfig",
                kubeconfig.toString(),
                "-n",
                target.namespace(),
                "--limit",
                target.patience().toSeconds() + "s"));
        return run(all);
    }

    /** Returns the options with which a data command reaches the cluster, as its administrator if it requires credentials. */
    List<String> connectionTo(Cluster cluster) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--server", cluster.seeds().stream().map(Address::toString).collect(Collectors.joining(","))));
        Optional<Credentials> required = cluster.requiredCredentials();
        if (required.isPresent()) {
            Path credentials = CredentialsFiles.write(required.get(), directory.resolve("admin"));
            options.addAll(List.of("--credentials", credentials.toString()));
        }
        return options;
    }

    Process start(List<String> arguments) throws IOException {
        ProcessBuilder kv = new ProcessBuilder("../bin/kv")
                .redirectOutput(directory.resolve(OUT).toFile())
                .redirectError(directory.resolve(ERR).toFile());
        kv.command().addAll(arguments);
        kv.command().addAll(List.of("-o", "json"));
        kv.environment().put("XDG_STATE_HOME", directory.toString());
        return kv.start();
    }

    /** Asserts that the command succeeds, and returns its JSON output. */
    JsonNode run(List<String> arguments) throws IOException, InterruptedException {
        Path out = directory.resolve(OUT);
        Path err = directory.resolve(ERR);
        Process process = start(arguments);
        try {
            assertThat(process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES))
                    .as("kv %s exits", arguments)
                    .isTrue();
            assertThat(process.exitValue())
                    .as("kv %s: %s%s", arguments, Files.readString(out), Files.readString(err))
                    .isZero();
            return new ObjectMapper().readTree(out.toFile());
        } finally {
            process.destroyForcibly();
        }
    }
}
