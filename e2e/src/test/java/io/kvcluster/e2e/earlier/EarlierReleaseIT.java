package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster of an earlier release member by member and downgrades it again, on its existing data. The {@code
 * kv} of both releases must work at every stage.
 */
@Tag(Scenario.UPGRADE)
final class EarlierReleaseIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    static final String EARLIER = "cf8dbb8";
    private static final int IMPORTED = 300;
    private static final String CART = "cart";
    private static final String CONTENDED = "contended";
    private static final String TRAFFIC = "traffic";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private Release earlier;
    private Release current;
    private Members members;
    private RingOperator operator;
    private List<Shell> shells;
    private Path acknowledged;
    /** The value of every existing key. */
    private final Map<String, String> expected = new TreeMap<>();

    /** The expected siblings of {@link #CART}, or null if the cluster keeps no siblings. */
    private TreeSet<String> cart;

    private final Map<String, String> contexts = new TreeMap<>();
    private long lastVersion;

    @Test
    @Tag(Scenario.LENGTHY)
    void clientsOfBothReleasesWorkWithEveryMixOfNodes() throws Exception {
        try (Members all = startPartlyUpgradedCluster("Siblings")) {
            for (int member = 1; member < Members.COUNT; member++) {
                all.restartWith(member, current);
                check("members up to " + member);
            }
            everyCommandWorks();
            all.assertRunningWithoutErrors();
        }
    }

    /** Each member is stopped gracefully, upgraded and later downgraded while clients read and write. */
    @Test
    @Tag(Scenario.LENGTHY)
    void noOperationFailsDuringUpgradeAndDowngrade() throws Exception {
        try (Members all = startPartlyUpgradedCluster("LastWriterWins");
                Traffic traffic = Traffic.start(all.connect(), TrafficPlan.steady(TRAFFIC))) {
            all.restartWith(1, current);
            all.restartWith(2, current);
            operator.pushAgain();
            check("upgraded");
            assertThat(addressFileOfFirstMember()).contains("protocol:");
            for (int member = 0; member < Members.COUNT; member++) {
                all.restartWith(member, earlier);
            }
            check("back");
            assertThat(addressFileOfFirstMember())
                    .as("versions from before the downgrade would mislead the next upgrade")
                    .doesNotContain("protocol:");
            all.restartWith(0, current);
            strongWaitsForAllMembers();
            assertThat(traffic.stop().failures()).isEmpty();
            all.assertRunningWithoutErrors();
            assertStrongWritePreventsDowngrade();
        }
    }

    private String addressFileOfFirstMember() throws IOException {
        return Files.readString(members.dataDirectory(0).resolve("peers.json"));
    }

    private void strongWaitsForAllMembers() {
        NodeClient.Response refused = members.node(0).put("seat", "ada", "consistency=strong");
        assertThat(refused.status()).as("%s", refused).isEqualTo(501);
        assertThat(refused.json().path("detail").asText()).contains("runs an older release");
    }

    private void assertStrongWritePreventsDowngrade() throws IOException, InterruptedException {
        members.restartWith(1, current);
        members.restartWith(2, current);
        NodeClient.Response first = members.node(1).put("seat", "ada", "if-version=0");
        assertThat(first.status()).as("%s", first).isEqualTo(200);

        assertThat(members.restartExpectingExit(2, earlier)).contains("NEWER_FORMAT");
        assertThat(members.node(0).put("seat", "bob", "if-version=0").status()).isEqualTo(412);
        members.start(2, current);
        members.awaitAllUp();
        assertThat(members.node(2).get("seat", "consistency=strong").value()).isEqualTo("ada");
        assertThat(members.node(2).get("plain", "consistency=all").value()).isEqualTo("value");
    }

    /** Starts a cluster of the earlier release, writes every type of data, then kills and upgrades its first member. */
    private Members startPartlyUpgradedCluster(String conflictResolution) throws Exception {
        members = new Members(folder);
        current = Release.current();
        earlier = Release.of(EARLIER, folder);
        acknowledged = folder.resolve("acknowledged");
        shells = List.of(new Shell(earlier, members.servers()), new Shell(current, members.servers()));
        for (int member = 0; member < Members.COUNT; member++) {
            members.start(member, earlier);
        }
        operator = new RingOperator(members);
        operator.firstRing(conflictResolution, Members.COUNT);
        members.awaitAllUp();
        fill(conflictResolution.equals("Siblings"));
        check("before");

        members.kill9(0);
        writeWithOneMemberDown(); // the other members store hints for it
        members.start(0, current);
        members.awaitAllUp();
        check("one of three");
        return members;
    }

    private void fill(boolean siblings) throws IOException {
        Shell kv = shells.getFirst();
        put(kv, "plain", "value");
        put(kv, "ключ 🔑", "значение");
        put(kv, "large", "v".repeat(200_000));
        put(kv, "lasting", "for an hour", "--ttl", "1h");
        put(kv, "deleted", "soon");
        delete(kv, "deleted");
        put(kv, "deleted while one is away", "later");
        put(kv, "overwritten", "first");
        put(kv, "overwritten", "second", "--context", contexts.get("overwritten"));
        kv.runSuccessfully("put", "brief", "gone", "--ttl", "1ms");
        if (siblings) {
            kv.runSuccessfully("put", CART, "milk");
            kv.runSuccessfully("put", CART, "bread");
            cart = new TreeSet<>(List.of("bread", "milk"));
        }

        Path lines = folder.resolve("lines.jsonl");
        for (int i = 0; i < IMPORTED; i++) {
            expected.put("imported/" + i, Integer.toString(i));
            Files.writeString(
                    lines,
                    "{\"key\":\"imported/" + i + "\",\"value\":\"" + i + "\"}\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
        kv.runSuccessfully("import", lines.toString(), "--acked", acknowledged.toString());
    }

    private void writeWithOneMemberDown() {
        Shell kv = shells.getFirst();
        delete(kv, "deleted while one is away");
        for (int i = 0; i < 5; i++) {
            put(kv, "hinted/" + i, "value " + i);
        }
    }

    /**
     * Checks that the {@code kv} of both releases reads all acknowledged data, that every replica has the imported
     * keys, and that versions keep increasing.
     */
    private void check(String stage) throws IOException {
        assertVersionsIncreaseAcrossCoordinators(stage);
        for (Shell kv : shells) {
            put(kv, stage + ", by kv of " + kv.release().name(), "value");
        }
        for (Shell kv : shells) {
            String reader = stage + ", read by kv of " + kv.release().name();
            assertThat(differences(exported(kv))).as(reader).isEmpty();
            if (cart != null) {
                assertThat(kv.values(CART)).as(reader).isEqualTo(cart);
            }
        }
        Shell kv = shells.getFirst();
        await(stage + ": every replica has what was imported")
                .atMost(TIMEOUT)
                .until(() -> kv.run("verify", "--replicas", "--acked", acknowledged.toString())
                                .code()
                        == 0);
    }

    /** Returns a short description for each key whose value differs from the expected one. */
    private Map<String, String> differences(Map<String, String> found) {
        TreeSet<String> keys = new TreeSet<>(expected.keySet());
        keys.addAll(found.keySet());
        Map<String, String> differences = new TreeMap<>();
        for (String key : keys) {
            if (!Objects.equals(expected.get(key), found.get(key))) {
                differences.put(key, "%.50s instead of %.50s".formatted(found.get(key), expected.get(key)));
            }
        }
        return differences;
    }

    /** Exports all keys except the traffic keys and the key with siblings. */
    private Map<String, String> exported(Shell kv) throws IOException {
        Path file = folder.resolve("exported.jsonl");
        Files.deleteIfExists(file);
        kv.runSuccessfully("export", file.toString());
        Map<String, String> all = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            JsonNode entry = JSON.readTree(line);
            all.put(entry.path("key").textValue(), entry.path("value").textValue());
        }
        all.remove(CART);
        all.keySet().removeIf(key -> key.startsWith(TRAFFIC));
        return all;
    }

    /** Writes one key through each member in turn, whatever its release, and checks that the versions increase. */
    private void assertVersionsIncreaseAcrossCoordinators(String stage) {
        for (int round = 0; round < 3; round++) {
            for (NodeClient node : members.nodes()) {
                String value = stage + " " + round + " " + node.name();
                String context = node.get(CONTENDED, "consistency=quorum").context();
                NodeClient.Response written = node.putAfter(context, CONTENDED, value, "consistency=quorum");
                assertThat(written.status()).as("%s", written).isEqualTo(200);
                long version = Long.parseLong(written.json().path("version").asText());
                assertThat(version).as("%s: version at %s", stage, node.name()).isGreaterThan(lastVersion);
                lastVersion = version;
                expected.put(CONTENDED, value);
                for (NodeClient reader : members.nodes()) {
                    NodeClient.Response read = reader.get(CONTENDED, "consistency=quorum");
                    assertThat(read.value()).as("%s at %s", read, reader.name()).isEqualTo(value);
                    assertThat(read.json().path("version").asText()).isEqualTo(Long.toString(version));
                }
            }
        }
    }

    /** Runs the commands of the earlier {@code kv} against a fully upgraded cluster. */
    private void everyCommandWorks() throws IOException {
        Shell kv = shells.getFirst();
        Path operations = folder.resolve("operations.jsonl");
        Files.writeString(operations, """
                {"op": "put", "key": "batched", "value": "1", "ttl": "60s"}
                {"op": "get", "key": "batched"}
                {"op": "delete", "key": "batched"}
                """);
        assertThat(kv.runSuccessfully("batch", operations.toString(), "-o", "json")
                        .json()
                        .findValuesAsText("outcome"))
                .containsExactly("applied", "found", "applied");

        assertThat(kv.runSuccessfully("status").out()).contains("3 of 3 up", "all served, all replicas up");
        assertThat(kv.runSuccessfully("nodes", "-o", "json").out()).contains("member-0", "member-1", "member-2");
        assertThat(kv.runSuccessfully("mapping", "plain").out()).contains("member-0");
        kv.runSuccessfully("ring");
        kv.runSuccessfully("repair");
    }

    private void put(Shell kv, String key, String value, String... options) {
        String[] command = Stream.concat(Stream.of("put", key, value, "-o", "json"), Stream.of(options))
                .toArray(String[]::new);
        contexts.put(key, kv.runSuccessfully(command).json().path("context").asText());
        expected.put(key, value);
    }

    private void delete(Shell kv, String key) {
        kv.runSuccessfully("delete", key, "--context", contexts.get(key));
        expected.remove(key);
    }
}
