package io.kvcluster.local.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.table.Tables;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalConfig;
import io.kvcluster.local.LocalException;
import io.kvcluster.local.StorageNodes;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv local up}. */
@Command(
        name = "up",
        mixinStandardHelpOptions = true,
        description = "Start the local cluster in the foreground. Press Ctrl-C to stop it. Data is kept between runs.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class UpCommand implements Callable<Integer> {
    private static final Path DEFAULT_EXAMPLE = Path.of("examples", "three-zones.yaml");

    @Spec
    private CommandSpec spec;

    @Mixin
    private StateDirectory folder = new StateDirectory();

    @Option(
            names = "--example",
            paramLabel = "FILE",
            description = "YAML manifest with the objects to create; existing objects are not changed. By default, a"
                    + " three-node cluster is created if no KvCluster exists.")
    private @Nullable Path example;

    @Option(names = "--empty", description = "Do not create the default three-node cluster.")
    private boolean empty;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Localhost port for the HTTP API; 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int httpPort;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            defaultValue = "50051",
            description = "Localhost port for the gRPC API; 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int grpcPort;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            defaultValue = "16443",
            description = "Localhost port for the Kubernetes API; 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int apiPort;

    @Option(
            names = "--node-class-path",
            paramLabel = "PATH",
            description =
                    "Class path of the storage node (default: the storage node of this checkout or installation).")
    private @Nullable String nodeClassPath;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "180",
            description = "Maximum time to wait for the KvCluster to become available (default: ${DEFAULT-VALUE}).")
    private int waitSeconds;

    private volatile String consoleUrl = "";

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        // Must be set before the first logger is created.
        System.setProperty(
                "kvcluster.local.log", folder.path().resolve("local.log").toString());
        LocalConfig config = LocalConfig.of(folder.path(), ports(), java.util.List.of(image(out)), this::startOperator);
        CountDownLatch closed = new CountDownLatch(1);
        LocalCluster cluster = LocalCluster.start(config);
        Thread hook = new Thread(() -> stop(cluster, out, closed), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        folder.markUp();
        ProgressReport progress = new ProgressReport(cluster, out);
        progress.print("Kubernetes API at " + cluster.url() + ", state directory " + folder.path());
        Optional<ExampleFile.ClusterName> name = Optional.ofNullable(example)
                .flatMap(file -> ExampleFile.create(file, cluster.resources()))
                .or(() -> firstCluster(cluster))
                .or(() -> empty
                        ? Optional.empty()
                        : ExampleFile.create(home().resolve(DEFAULT_EXAMPLE), cluster.resources()));
        if (name.isPresent()) {
            progress.awaitAvailable(name.get(), Duration.ofSeconds(waitSeconds));
            expose(cluster, name.get());
        }
        printNextSteps(cluster, name, out);
        Optional<ExampleFile.ClusterName> exposed = name;
        while (!closed.await(1, TimeUnit.SECONDS)) {
            exposed = exposeSuccessor(cluster, exposed, out);
        }
        return 0;
    }

    /** Forwards the localhost ports to a ready cluster if the exposed one does not exist, as after a restore. */
    private static Optional<ExampleFile.ClusterName> exposeSuccessor(
            LocalCluster cluster, Optional<ExampleFile.ClusterName> exposed, PrintWriter out) {
        try {
            List<ObjectNode> all = cluster.resources().list(ProgressReport.kvClusterKind(cluster), "");
            if (all.stream().map(UpCommand::nameOf).anyMatch(name -> exposed.equals(Optional.of(name)))) {
                return exposed;
            }
            Optional<ExampleFile.ClusterName> next = all.stream()
                    .filter(object -> Json.text(object, "status", "phase").equals("Ready"))
                    .map(UpCommand::nameOf)
                    .findFirst();
            next.ifPresent(name -> {
                expose(cluster, name);
                out.println("Ports " + cluster.httpPort() + " and " + cluster.grpcPort() + " now lead to " + name.name()
                        + ".");
            });
            return next;
        } catch (LocalException | ApiError _) {
            return exposed; // The API server is stopping, or the Service has just been deleted.
        }
    }

    private static ExampleFile.ClusterName nameOf(ObjectNode object) {
        return new ExampleFile.ClusterName(
                Json.text(object, "metadata", "namespace"), Json.text(object, "metadata", "name"));
    }

    private LocalConfig.Ports ports() {
        try {
            return new LocalConfig.Ports(apiPort, httpPort, grpcPort);
        } catch (IllegalArgumentException e) {
            throw new LocalException(String.valueOf(e.getMessage()), e);
        }
    }

    private io.kvcluster.local.kubelet.ImageCommand image(PrintWriter out) {
        if (nodeClassPath != null) {
            return StorageNodes.of(nodeClassPath);
        }
        return StorageNodes.ofCheckout(home(), line -> {
            out.println(line);
            out.flush();
        });
    }

    private static Path home() {
        return Path.of(System.getProperty("kvcluster.home", "."));
    }

    private AutoCloseable startOperator(io.fabric8.kubernetes.client.KubernetesClient client) {
        Operator operator = Operator.start(OperatorConfig.inProcess(StorageNodes.IMAGE), client);
        consoleUrl = "http://localhost:" + operator.httpPort() + "/console";
        return operator;
    }

    private static Optional<ExampleFile.ClusterName> firstCluster(LocalCluster cluster) {
        return cluster.resources().list(ProgressReport.kvClusterKind(cluster), "").stream()
                .map(UpCommand::nameOf)
                .findFirst();
    }

    private static void expose(LocalCluster cluster, ExampleFile.ClusterName name) {
        Set<String> services = cluster.resources().list(BuiltInKinds.SERVICE, name.namespace()).stream()
                .filter(service -> Json.text(service, "metadata", "labels", "kvcluster.io/cluster")
                        .equals(name.name()))
                .map(service -> Json.text(service, "metadata", "name"))
                .collect(Collectors.toSet());
        Stream.of(name.name() + "-leader", name.name())
                .filter(services::contains)
                .findFirst()
                .ifPresent(service -> cluster.expose(name.namespace(), service));
    }

    private void printNextSteps(LocalCluster cluster, Optional<ExampleFile.ClusterName> name, PrintWriter out) {
        ResourceKind kind = ProgressReport.kvClusterKind(cluster);
        out.println();
        out.println("$ kubectl get kvclusters");
        out.print(TextTable.of(Tables.of(
                kind.behaviour().columns(),
                cluster.resources().list(kind, ""),
                "",
                Tables.Include.NONE,
                Instant.now())));
        String http = "http://localhost:" + cluster.httpPort();
        String server = cluster.grpcPort() == 50051 ? "" : " --server localhost:" + cluster.grpcPort();
        out.println();
        out.println("Try these commands in another terminal:");
        out.println("  export KUBECONFIG=" + ShellWord.quote(cluster.kubeconfig()));
        out.println("  kubectl get pods -o wide; kubectl describe kvc "
                + name.map(ExampleFile.ClusterName::name).orElse(""));
        if (name.isPresent()) {
            out.println("  curl -X PUT '" + http + "/kv/key1?consistency=quorum' -d '{\"value\":\"value1\"}'");
            out.println("  curl '" + http + "/kv/key1?consistency=quorum'");
            String kv = ShellWord.quote(System.getProperty("kvcluster.command", "bin/kv"));
            out.println("  " + kv + " put key2 value2" + server + "; " + kv + " get key2" + server + "; " + kv
                    + " status" + server);
            out.println("  " + kv + " local kill NODE      # the node restarts and keeps its data");
        }
        out.println("Web console: " + consoleUrl);
        out.println("Ctrl-C stops everything. Data is kept for the next start.");
        out.flush();
    }

    private void stop(LocalCluster cluster, PrintWriter out, CountDownLatch closed) {
        out.println("Stopping ...");
        try {
            cluster.close();
            folder.markDown();
            out.println("Stopped. Data is kept in " + folder.path());
        } catch (Exception e) {
            out.println("Failed to stop the local cluster: " + e);
        } finally {
            out.flush();
            closed.countDown();
        }
    }
}
