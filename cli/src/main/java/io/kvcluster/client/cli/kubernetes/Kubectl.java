package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Joiner;
import io.kvcluster.client.cli.common.Caller;
import io.kvcluster.client.cli.common.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reaches Kubernetes by running kubectl. */
final class Kubectl implements KubernetesApi {
    private static final long TIMEOUT_SECONDS = 120;

    private final List<String> command;
    private final @Nullable String namespace;

    /** @param command the program and the options that select the context and the namespace */
    Kubectl(List<String> command, @Nullable String namespace) {
        this.command = List.copyOf(command);
        this.namespace = namespace;
    }

    @Override
    public String namespace() throws IOException, InterruptedException {
        if (namespace != null) {
            return namespace;
        }
        try {
            return Output.JSON
                    .readTree(run("", "config", "view", "--minify"))
                    .at("/contexts/0/context/namespace")
                    .asText("default");
        } catch (IOException noKubeconfig) {
            return "of this pod"; // Without a kubeconfig, kubectl uses the ServiceAccount of its pod.
        }
    }

    @Override
    public Optional<JsonNode> get(ObjectKind kind, String name) throws IOException, InterruptedException {
        String json = run("", "get", kind.resource() + "/" + name, "--ignore-not-found");
        return json.isBlank() ? Optional.empty() : Optional.of(Output.JSON.readTree(json));
    }

    @Override
    public List<JsonNode> list(ObjectKind kind) throws IOException, InterruptedException {
        return items(run("", "get", kind.resource()));
    }

    @Override
    public List<JsonNode> list(ObjectKind kind, Map<String, String> labels) throws IOException, InterruptedException {
        return items(run(
                "",
                "get",
                kind.resource(),
                "--selector=" + Joiner.on(',').withKeyValueSeparator('=').join(labels)));
    }

    private static List<JsonNode> items(String list) throws IOException {
        return Output.JSON.readTree(list).path("items").valueStream().toList();
    }

    /** Returns the command line that runs kubectl with these arguments. */
    List<String> commandLine(String... arguments) {
        List<String> line = new ArrayList<>(command);
        line.addAll(List.of(arguments));
        return line;
    }

    @Override
    public JsonNode create(ObjectKind kind, ObjectNode object) throws IOException, InterruptedException {
        return Output.JSON.readTree(
                run(object.toString(), "create", "--validate=strict", "--save-config", "--filename=-"));
    }

    @Override
    public JsonNode patch(ObjectKind kind, String name, ObjectNode patch) throws IOException, InterruptedException {
        return Output.JSON.readTree(run("", "patch", kind.resource() + "/" + name, "--type=merge", "--patch=" + patch));
    }

    private String run(String input, String... arguments) throws IOException, InterruptedException {
        List<String> line = commandLine(arguments);
        line.add("--output=json");
        Process process;
        try {
            process = Caller.withEnvironment(new ProcessBuilder(line)).start();
        } catch (IOException e) {
            throw new IOException(
                    "cannot run kubectl, which this command uses to reach Kubernetes. Install it on the PATH."
                            + " For local mode, set --kubeconfig to the file kubeconfig in the state directory.",
                    e);
        }
        try {
            FutureTask<String> out = read(process.getInputStream());
            FutureTask<String> err = read(process.getErrorStream());
            Thread.startVirtualThread(() -> write(process, input));
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("kubectl " + arguments[0] + " did not finish within " + TIMEOUT_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        "kubectl " + arguments[0] + " failed: " + err.get().strip());
            }
            return out.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of kubectl", e);
        } finally {
            process.destroy();
        }
    }

    private static void write(Process process, String input) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // kubectl has exited. Its exit code and message explain why.
        }
    }

    private static FutureTask<String> read(InputStream stream) {
        FutureTask<String> text = new FutureTask<>(() -> new String(stream.readAllBytes(), StandardCharsets.UTF_8));
        Thread.ofPlatform().daemon().start(text);
        return text;
    }
}
