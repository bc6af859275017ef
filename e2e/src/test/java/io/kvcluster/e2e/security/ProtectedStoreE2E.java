package io.kvcluster.e2e.security;

import static io.kvcluster.e2e.security.SecuredCluster.assertServed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.crd.Security.ClientAuth;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release b0fcee6 would serve the data to anyone, so it must not open the store of a node that requires authentication. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_DISK_FAULTS)
final class ProtectedStoreE2E {
    private static final String STARTED = "event=started";

    private final Target target;
    private final Cluster cluster;

    @TempDir
    private Path directory;

    ProtectedStoreE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "store");
    }

    @Test
    void anEarlierReleaseOpensTheStoreOnlyAfterAuthenticationIsNoLongerRequired() throws Exception {
        Release earlier = Release.of("b0fcee6", directory);
        cluster.apply(Spec.single(target).with("partitions", 8).requiringAuthentication(List.of()));
        cluster.awaitSettled();
        assertServed(cluster.nodes().getFirst().put("key", "value", "consistency=quorum"));
        assertThat(startOnTheStore(earlier)).contains("store.json", "format").doesNotContain(STARTED);

        new SecuredCluster(cluster).setClientAuth(ClientAuth.PERMISSIVE, List.of());
        assertThat(startOnTheStore(earlier)).contains(STARTED);
        assertThat(cluster.nodes().getFirst().get("key", "consistency=quorum").value())
                .isEqualTo("value");
        cluster.delete();
    }

    /** Runs the release in place of the node until it has started or exited, and returns its log. */
    private String startOnTheStore(Release release) throws IOException {
        NodeClient node = cluster.nodes().getFirst();
        target.killNode(node.name());
        Path log = directory.resolve("node.log");
        ProcessBuilder program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx160m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        release.nodeClassPath(),
                        "io.kvcluster.node.NodeMain")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        program.environment()
                .putAll(Map.of(
                        "KV_CLUSTER",
                        cluster.name(),
                        "KV_NODE_NAME",
                        node.name(),
                        "KV_ADDRESS",
                        node.address().host(),
                        "KV_BIND_ADDRESS",
                        node.address().host(),
                        "KV_PEER_PORT",
                        "0",
                        "KV_WARM_UP_SECONDS",
                        "0",
                        "KV_PARTITIONS",
                        "8",
                        "KV_DATA_DIR",
                        target.diskFaults()
                                .orElseThrow()
                                .dataDirectory(node.name())
                                .toString()));
        Process process = program.start();
        try {
            await(release.name() + " starts or exits")
                    .atMost(target.patience())
                    .until(() -> !process.isAlive() || Files.readString(log).contains(STARTED));
        } finally {
            process.destroyForcibly().onExit().join();
        }
        target.startNode(node.name());
        cluster.awaitSettled();
        return Files.readString(log);
    }
}
