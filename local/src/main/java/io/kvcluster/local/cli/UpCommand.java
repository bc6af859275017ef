package io.kvcluster.local.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.table.Tables;
import io.kvcluster.local.AdminCredentials;
import io.kvcluster.local.ClusterName;
import io.kvcluster.local.ClusterPorts;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalConfig;
import io.kvcluster.local.LocalException;
import io.kvcluster.local.PortTable;
import io.kvcluster.local.StorageNodes;
import io.kvcluster.local.kubelet.ImageCommand;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import io.kvcluster.security.AllowedHosts;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private static final Path DEFAULT_EXAMPLE = Path.of("examples", "local.yaml");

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
            description =
                    "Localhost port for the HTTP API; each further KvCluster adds 1. 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int httpPort;

    @Option(
            names = "--https-port",
            paramLabel = "PORT",
            defaultValue = "8443",
            description =
                    "Localhost port for HTTPS, open while spec.security.clientAuth is Permissive or Required; each further KvCluster adds 1. 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int httpsPort;

    @Option(
            names = "--resp-port",
            paramLabel = "PORT",
            defaultValue = "6379",
            description =
                    "Localhost port for Redis clients, open while spec.resp is set; each further KvCluster adds 1. 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int respPort;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            defaultValue = "50051",
            description =
                    "Localhost port for the gRPC API; each further KvCluster adds 10. 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int grpcPort;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            defaultValue = "16443",
            description = "Localhost port for the Kubernetes API; 0 selects a free port (default: ${DEFAULT-VALUE}).")
    private int apiPort;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            defaultValue = "18080",
            description =
                    "Localhost port for the web console of all KvClusters. If it is in use, or 0, a free port is selected (default: ${DEFAULT-VALUE}).")
    private int consolePort;

    @Option(
            names = "--node-class-path",
            paramLabel = "PATH",
            description =
                    "Class path of the storage node (default: the storage node of this checkout or installation).")
    private @Nullable String nodeClassPath;

    @Option(
            names = "--optimizing-compiler",
            description =
                    "Run the nodes with the JVM flags of the image, as benchmarks need. By default they use only the C1 compiler, which warms up sooner but has a lower peak throughput.")
    private boolean optimizingCompiler;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "180",
            converter = WaitConverter.class,
            description =
                    "Maximum time to wait for each KvCluster to become available, in seconds or as a duration such as 5m (default: ${DEFAULT-VALUE}).")
    private Duration maxWait = Duration.ZERO;

    private volatile int operatorPort;

    /** Creates the nodes' AOT cache for later starts. It begins once the clusters are ready, so that it delays nothing. */
    private final Thread training =
            Thread.ofPlatform().name("training").unstarted(() -> StorageNodes.createAotCache(home()));

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        // Must be set before the first logger is created.
        System.setProperty(
                "kvcluster.local.log", folder.path().resolve("local.log").toString());
        LocalConfig config = LocalConfig.of(folder.path(), ports(), List.of(image()), this::startOperator);
        CountDownLatch closed = new CountDownLatch(1);
        LocalCluster cluster = LocalCluster.start(config);
        Thread hook = new Thread(() -> stop(cluster, out, closed), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        ConsolePort.open(folder, consolePort, new InetSocketAddress("127.0.0.1", operatorPort), out);
        folder.markUp();
        ProgressReport progress = new ProgressReport(cluster, out);
        progress.print("Kubernetes API at " + cluster.url() + ", state directory " + folder.path());
        ConsolePort.print(folder, out);
        Optional<ExampleFile> file = Optional.ofNullable(example).map(ExampleFile::new);
        List<ClusterName> first =
                new ArrayList<>(file.map(ExampleFile::clusters).orElse(List.of()));
        List<ExampleFile> files = new ArrayList<>(file.stream().toList());
        if (first.isEmpty() && !empty && kvClusters(cluster).isEmpty()) {
            files.add(new ExampleFile(home().resolve(DEFAULT_EXAMPLE)));
            first.addAll(files.getLast().clusters());
        }
        ClusterPorts ports = ClusterPorts.open(cluster, first, out::println);
        files.forEach(each -> each.create(cluster.resources(), ports.fromDefaults(first.size())));
        ports.refresh();
        List<ClusterName> awaited = first.isEmpty() ? ports.mainClusters() : first;
        for (ClusterName name : awaited) {
            progress.awaitAvailable(name, maxWait, ports);
        }
        printNextSteps(cluster, awaited.stream().findFirst().flatMap(ports::portsOf), out);
        if (nodeClassPath == null) {
            training.start();
        }
        while (!closed.await(1, TimeUnit.SECONDS)) {
            try {
                ports.refresh();
            } catch (LocalException | ApiError _) {
                // The API server is stopping, or the state directory is full. The next attempt makes up for this one.
            }
        }
        return 0;
    }

    private LocalConfig.Ports ports() {
        try {
            LocalConfig.Ports.check("console", consolePort);
            return new LocalConfig.Ports(apiPort, httpPort, grpcPort, httpsPort, respPort);
        } catch (IllegalArgumentException e) {
            throw new LocalException(String.valueOf(e.getMessage()), e);
        }
    }

    private ImageCommand image() {
        ImageCommand nodes = nodeClassPath == null ? StorageNodes.ofCheckout(home()) : StorageNodes.of(nodeClassPath);
        return optimizingCompiler ? nodes : nodes.withJavaFlag("-XX:TieredStopAtLevel=1");
    }

    private static Path home() {
        return Path.of(System.getProperty("kvcluster.home", "."));
    }

    private AutoCloseable startOperator(io.fabric8.kubernetes.client.KubernetesClient client) {
        Operator operator = Operator.start(OperatorConfig.inProcess(StorageNodes.IMAGE, allowedHosts()), client);
        operatorPort = operator.httpPort();
        return operator;
    }

    private static AllowedHosts allowedHosts() {
        try {
            return AllowedHosts.parse(System.getenv().getOrDefault(AllowedHosts.VARIABLE, ""));
        } catch (IllegalArgumentException e) {
            throw new LocalException(String.valueOf(e.getMessage()), e);
        }
    }

    private static List<ObjectNode> kvClusters(LocalCluster cluster) {
        return cluster.resources().list(cluster.kvClusterKind(), "");
    }

    private void printNextSteps(LocalCluster cluster, Optional<PortTable.Pair> first, PrintWriter out)
            throws IOException {
        ResourceKind kind = cluster.kvClusterKind();
        out.println();
        out.println("$ kubectl get kvclusters");
        out.print(TextTable.of(
                Tables.of(kind.behaviour().columns(), kvClusters(cluster), "", Tables.Include.NONE, Instant.now())));
        out.println();
        PortList.print(folder, out);
        out.println("Try these commands in another terminal:");
        out.println("  export KUBECONFIG=" + ShellWord.quote(cluster.kubeconfig()));
        out.println("  kubectl get pods -o wide; kubectl describe kvc "
                + first.map(PortTable.Pair::owner).map(ClusterName::name).orElse(""));
        if (first.isPresent()) {

            String server = first.get().grpc() == 50051
                    ? ""
                    : " --server localhost:" + first.get().grpc();
            printCurlCommands(first.get(), out);
            String kv = ShellWord.quote(System.getProperty("kvcluster.command", "bin/kv"));
            out.println("  " + kv + " put key2 value2" + server + "; " + kv + " get key2" + server + "; " + kv
                    + " status" + server);
            out.println(
                    "  " + kv + " local kill NODE" + folder.option() + "      # the node restarts and keeps its data");
        }
        ConsolePort.print(folder, out);
        out.println("Ctrl-C stops everything. Data is kept for the next start.");
        out.flush();
    }

    private void printCurlCommands(PortTable.Pair ports, PrintWriter out) {
        String curl = "curl";
        String url = "http://localhost:" + ports.http();
        if (ports.https() != 0 && ports.owner() instanceof ClusterName owner) {
            out.println("  export KV_CREDENTIALS=" + ShellWord.quote(AdminCredentials.directory(folder.path(), owner)));
            // Other users can read the arguments of a process, so the token goes through standard input.
            out.println("  auth() { sed 's/^/Authorization: Bearer /' \"$KV_CREDENTIALS/token\"; }");
            curl = "auth | curl -H @- --cacert \"$KV_CREDENTIALS/ca.crt\"";
            url = "https://localhost:" + ports.https();
        }
        out.println("  " + curl + " -X PUT '" + url + "/kv/key1?consistency=quorum' -d '{\"value\":\"value1\"}'");
        out.println("  " + curl + " '" + url + "/kv/key1?consistency=quorum'");
        if (ports.resp() != 0 && ports.https() == 0) {
            out.println("  redis-cli" + (ports.resp() == LocalConfig.Ports.DEFAULT.resp() ? "" : " -p " + ports.resp())
                    + " get key1");
        }
    }

    private void stop(LocalCluster cluster, PrintWriter out, CountDownLatch closed) {
        out.println("Stopping ...");
        try {
            training.interrupt();
            cluster.close();
            training.join();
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
