package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.Address;
import io.kvcluster.client.Level;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.ReleasedClient;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of a link without faults. Each step builds on the previous ones, so that the clusters start only once. */
@Scenario
@Tag(Scenario.LINK)
@Tag(Scenario.TIER_2)
final class LinkE2E {
    private static final List<String> PREFIXES = List.of(Regions.MULTI_WRITER_PREFIX);
    private static final String QUORUM = "consistency=quorum";
    private static final String SYNC = "replication=sync";
    private static final int INITIAL_KEYS = 50;

    private final Target target;

    @TempDir
    private Path directory;

    LinkE2E(Target target) {
        this.target = target;
    }

    @Test
    void aSecondaryCopiesFollowsAndIsPromoted() throws Exception {
        try (Regions regions = Regions.direct(target)) {
            Cluster east = regions.east();
            Cluster west = regions.west();
            east.apply(Spec.of(target));
            Cluster unrelated = Cluster.shared(target);
            east.awaitSettled();
            NodeClient primary = east.nodes().getFirst();
            fill(primary);

            aLinkToAnOrdinaryClusterIsRefused(regions, unrelated);
            theInitialCopyIsComplete(regions);
            NodeClient secondary = west.nodes().getFirst();
            writesAreReplicated(primary, secondary);
            theSecondaryIsReadOnly(primary, secondary);
            bothClustersWriteMultiWriterKeys(primary, secondary);
            releasedProgramsWork(east, west);
            promotionFencesThePrimary(east, west);
        }
    }

    private static void fill(NodeClient primary) {
        for (int i = 0; i < INITIAL_KEYS; i++) {
            assertOk(primary.put("initial/" + i, "value " + i, QUORUM));
        }
        assertOk(primary.delete("initial/0", QUORUM));
        assertOk(primary.put("seat", "ada", "if-version=0"));
    }

    private static void aLinkToAnOrdinaryClusterIsRefused(Regions regions, Cluster unrelated) {
        Cluster east = regions.east();
        NodeClient primary = east.nodes().getFirst();
        assertRefused(primary.put("unsent", "value", SYNC), 503, "LINK_DOWN");
        east.patchSpec(Serialization.asJson(Map.of("link", regions.link("Primary", unrelated, PREFIXES))));
        assertThat(Regions.awaitLinked(east, "Refused")).containsIgnoringCase("secondary");
        assertRefused(primary.put("unsent", "value", SYNC), 503, "LINK_DOWN");
        assertThat(primary.get("unsent", "consistency=all").status()).isEqualTo(404);
        assertThat(unrelated
                        .nodes()
                        .getFirst()
                        .get("initial/1", "consistency=all")
                        .status())
                .isEqualTo(404);
    }

    private static void theInitialCopyIsComplete(Regions regions) {
        Spec secondary = Spec.single(regions.west().target());
        regions.create(Spec.of(regions.east().target()), secondary, PREFIXES);
        assertThat(Stored.in(regions.west())).hasSize(INITIAL_KEYS).isEqualTo(Stored.in(regions.east()));
    }

    private void writesAreReplicated(NodeClient primary, NodeClient secondary) {
        assertOk(primary.put("async", "later", ""));
        awaitValue(secondary, "async", "later");
        assertOk(primary.delete("async", ""));
        await("the delete arrives")
                .atMost(target.patience())
                .until(() -> secondary.get("async", QUORUM).status() == 404);

        NodeClient.Response written = assertOk(primary.put("sync", "now", SYNC));
        NodeClient.Response read = secondary.get("sync", QUORUM);
        assertThat(read.value()).isEqualTo("now");
        assertThat(read.json().get("version"))
                .isNotNull()
                .isEqualTo(written.json().get("version"));
        assertOk(primary.delete("sync", SYNC));
        assertThat(secondary.get("sync", QUORUM).status()).isEqualTo(404);
        assertOk(primary.put("lock", "ada", SYNC + "&if-version=0"));
        assertThat(secondary.get("lock", QUORUM).value()).isEqualTo("ada");
    }

    private static void theSecondaryIsReadOnly(NodeClient primary, NodeClient secondary) {
        assertRefused(secondary.put("seat", "bob", QUORUM), 403, "READ_ONLY");
        assertRefused(secondary.delete("seat", QUORUM), 403, "READ_ONLY");
        assertRefused(secondary.get("seat", "consistency=strong"), 403, "READ_ONLY");
        assertThat(secondary.get("seat", QUORUM).value()).isEqualTo("ada");
        assertThat(primary.get("seat", "consistency=strong").value()).isEqualTo("ada");
    }

    private void bothClustersWriteMultiWriterKeys(NodeClient primary, NodeClient secondary) {
        String key = Regions.MULTI_WRITER_PREFIX + 1;
        assertOk(secondary.put(key, "tea", QUORUM));
        awaitValue(primary, key, "tea");
        assertOk(primary.put(key, "milk", QUORUM));
        awaitValue(secondary, key, "milk");
        assertOk(secondary.put(key, "bread", SYNC));
        assertThat(primary.get(key, QUORUM).value()).isEqualTo("bread");
        for (NodeClient node : List.of(primary, secondary)) {
            assertRefused(node.put(key, "rice", "consistency=strong"), 409, "MULTI_WRITER_KEY");
        }
    }

    private void releasedProgramsWork(Cluster east, Cluster west) throws IOException, ReflectiveOperationException {
        Release release = Release.of(Release.PREVIOUS, directory);
        for (Cluster writer : List.of(east, west)) {
            NodeClient reader = (writer.equals(east) ? west : east).nodes().getFirst();
            String key = Regions.MULTI_WRITER_PREFIX + writer.name();
            releasedClientWorks(release, writer, key);
            awaitValue(reader, key, "from Java");

            Shell kv = new Shell(release, Regions.servers(writer));
            kv.runSuccessfully("put", key, "from kv", "-c", "quorum");
            awaitValue(reader, key, "from kv");
            assertThat(kv.runSuccessfully("get", "seat", "-c", "quorum").out()).contains("ada");
            assertThat(kv.runSuccessfully("mapping", key).out())
                    .contains(writer.podNames().getFirst());
            Path exported = directory.resolve(writer.name() + ".jsonl");
            kv.runSuccessfully("export", exported.toString());
            assertThat(exported).content().contains("initial/1");
            kv.runSuccessfully("status");
            kv.runSuccessfully("ring");
        }
        Shell.CommandResult refused = new Shell(release, Regions.servers(west)).run("put", "seat", "bob");
        assertThat(refused.code()).as("%s", refused).isNotZero();
        assertThat(refused.out() + refused.err()).contains("READ_ONLY");
    }

    private void releasedClientWorks(Release release, Cluster cluster, String key) throws ReflectiveOperationException {
        List<Address> seeds =
                cluster.nodes().stream().map(node -> node.address().grpc()).toList();
        try (ReleasedClient client = new ReleasedClient(release, seeds)) {
            await("the released client accepts the ring of " + cluster.name())
                    .atMost(target.patience())
                    .until(() -> client.ringEpoch() > 0);
            assertThat(client.get("seat", Level.QUORUM)).isEqualTo("ada");
            client.put(key, "from Java", Level.QUORUM);
            assertThat(client.get(key, Level.QUORUM)).isEqualTo("from Java");
        }
    }

    private void promotionFencesThePrimary(Cluster east, Cluster west) throws IOException {
        Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), target.kubeconfig());
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = KvMain.run(
                writer,
                writer,
                "promote",
                west.name(),
                "--confirm",
                "--kubeconfig",
                kubeconfig.toString(),
                "-n",
                west.target().namespace());
        assertThat(code).as("kv promote: %s", output).isZero();

        NodeClient promoted = west.nodes().getFirst();
        NodeClient former = east.nodes().getFirst();
        long version = promoted.get("seat", QUORUM).json().path("version").asLong();
        assertOk(promoted.putIfMatch("seat", "bob", version));
        // Puts succeed until the node learns of the promotion, and must not reach the promoted cluster.
        await("the old primary refuses writes")
                .atMost(target.patience())
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertRefused(former.put("seat", "eve", QUORUM), 403, "READ_ONLY"));
        Regions.awaitLinked(east, "Refused");
        assertRefused(former.put("seat", "eve", SYNC), 403, "READ_ONLY");
        assertRefused(former.get("seat", "consistency=strong"), 403, "READ_ONLY");
        assertThat(promoted.get("seat", "consistency=strong").value()).isEqualTo("bob");
    }

    private void awaitValue(NodeClient node, String key, String value) {
        await(key + " arrives at " + node.name())
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .untilAsserted(() -> assertThat(node.get(key, QUORUM).value()).isEqualTo(value));
    }

    private static NodeClient.Response assertOk(NodeClient.Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(200);
        return response;
    }

    private static void assertRefused(NodeClient.Response response, int status, String reason) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.reason()).isEqualTo(reason);
    }
}
