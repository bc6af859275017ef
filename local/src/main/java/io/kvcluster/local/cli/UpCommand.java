package io.kvcluster.local.cli;

import io.kvcluster.kubeapi.builtin.BuiltInKinds;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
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
        description = "Starts the cluster and stays in the foreground; Ctrl-C stops it. The next up finds its data.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class UpCommand implements Callable<Integer> {
    private static final Path FIRST = Path.of("examples", "three-zones.yaml");

    @Spec
    private CommandSpec spec;

    @Mixin
    private StateFolder folder = new StateFolder();

    @Option(
            names = "--example",
            paramLabel = "FILE",
            description =
                    "Objects to create, unless they are there already. Default: three nodes, when there is no cluster yet.")
    private @Nullable Path example;

    @Option(names = "--empty", description = "Creates nothing.")
    private boolean empty;

    @Option(names = "--http-port", defaultValue = "8080", description = "HTTP port on localhost (${DEFAULT-VALUE}).")
    private int httpPort;

    @Option(names = "--grpc-port", defaultValue = "50051", description = "gRPC port on localhost (${DEFAULT-VALUE}).")
    private int grpcPort;

    @Option(
            names = "--api-port",
            defaultValue = "16443",
            description = "Port of the Kubernetes API (${DEFAULT-VALUE}).")
    private int apiPort;

    @Option(
            names = "--node-class-path",
            paramLabel = "PATH",
            description = "Class path of the storage node (default: that of the checkout).")
    private @Nullable String nodeClassPath;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "180",
            description = "How long the example may take to become available (${DEFAULT-VALUE}).")
    private int waitSeconds;

    private volatile String console = "";

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        // Before the first class with a logger is used.
        System.setProperty(
                "kvcluster.local.log", folder.path().resolve("local.log").toString());
        LocalConfig config = LocalConfig.of(folder.path(), ports(), java.util.List.of(image(out)), this::operator);
        CountDownLatch closed = new CountDownLatch(1);
        LocalCluster cluster = LocalCluster.start(config);
        Thread hook = new Thread(() -> stop(cluster, out, closed), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        folder.markUp();
        ProgressReport progress = new ProgressReport(cluster, out);
        progress.say("Kubernetes API at " + cluster.url() + ", state in " + folder.path());
        Optional<ExampleFile.ClusterName> name = Optional.ofNullable(example)
                .flatMap(file -> ExampleFile.create(file, cluster.resources()))
                .or(() -> firstCluster(cluster))
                .or(() -> empty ? Optional.empty() : ExampleFile.create(home().resolve(FIRST), cluster.resources()));
        if (name.isPresent()) {
            progress.untilAvailable(name.get(), Duration.ofSeconds(waitSeconds));
            expose(cluster, name.get());
        }
        show(cluster, name, out);
        closed.await();
        return 0;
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

    private AutoCloseable operator(io.fabric8.kubernetes.client.KubernetesClient client) {
        Operator operator = Operator.start(OperatorConfig.inProcess(StorageNodes.IMAGE), client);
        console = "http://localhost:" + operator.httpPort() + "/console";
        return operator;
    }

    private static Optional<ExampleFile.ClusterName> firstCluster(LocalCluster cluster) {
        return cluster.resources().list(ProgressReport.kind(cluster), "").stream()
                .map(object -> new ExampleFile.ClusterName(
                        Json.text(object, "metadata", "namespace"), Json.text(object, "metadata", "name")))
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

    private void show(LocalCluster cluster, Optional<ExampleFile.ClusterName> name, PrintWriter out) {
        ResourceKind kind = ProgressReport.kind(cluster);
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
        out.println("Try, in another terminal:");
        out.println("  export KUBECONFIG=" + ShellWord.of(cluster.kubeconfig()));
        out.println("  kubectl get pods -o wide; kubectl describe kvc "
                + name.map(ExampleFile.ClusterName::name).orElse(""));
        if (name.isPresent()) {
            out.println("  curl -X PUT '" + http + "/kv/key1?consistency=quorum' -d '{\"value\":\"value1\"}'");
            out.println("  curl '" + http + "/kv/key1?consistency=quorum'");
            String kv = ShellWord.of(System.getProperty("kvcluster.command", "bin/kv"));
            out.println(
                    "  " + kv + server + " put key2 value2; " + kv + server + " get key2; " + kv + server + " status");
            out.println("  " + kv + " local kill NODE      # it comes back with its data");
        }
        out.println("In a browser: " + console);
        out.println("Ctrl-C stops everything; the next start finds the data.");
        out.flush();
    }

    private void stop(LocalCluster cluster, PrintWriter out, CountDownLatch closed) {
        out.println("stopping ...");
        try {
            cluster.close();
            folder.markDown();
            out.println("stopped; the data is in " + folder.path());
        } catch (Exception e) {
            out.println("stopping failed: " + e);
        } finally {
            out.flush();
            closed.countDown();
        }
    }
}
