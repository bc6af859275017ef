package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.node.archive.DirectoryArchive;
import io.kvcluster.node.backup.PointSearch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes the {@link FrozenCluster} of a release. Extend it when a release stores a new kind of data. */
final class Freezer {
    private static final int KEYS = 24;
    private static final String QUORUM = "consistency=quorum";
    private static final String STRONG = "consistency=strong";

    private final Map<String, List<String>> values = new TreeMap<>();
    private final Map<String, String> redis = new TreeMap<>();
    private final NodeClient node;

    private Freezer(NodeClient node) {
        this.node = node;
    }

    /** The arguments are the commit of a JAR in the resources, and the file to write. */
    static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory("frozen");
        Release release = Release.of(arguments[0], folder);
        Path archive = Files.createDirectory(folder.resolve(FrozenCluster.ARCHIVE));
        try (Members members = new Members(folder)) {
            members.environment.put("KV_BACKUP_DIR", archive.toString());
            members.startAll(release);
            RingOperator operator = new RingOperator(members);
            operator.firstRing();
            members.awaitAllUp();
            Freezer freezer = new Freezer(members.node(0));
            freezer.fill();
            Map<String, List<String>> archived = new TreeMap<>(freezer.values);
            long now = System.currentTimeMillis();
            await().atMost(Duration.ofMinutes(2))
                    .until(
                            () -> new PointSearch(new DirectoryArchive(archive), operator.clusterId()).newest(now),
                            Optional::isPresent);

            // The others keep hints and Raft entries for this member, and are killed before they apply the last ones.
            members.environment.remove("KV_BACKUP_DIR");
            members.restartWith(0, release);
            members.restartWith(1, release);
            members.stop(2);
            freezer.overwrite();
            assertThat(operator.status(0).getHints()).isPositive();
            members.kill9(0);
            members.kill9(1);
            new FrozenCluster(freezer.values, archived, freezer.redis, true).pack(folder, Path.of(arguments[1]));
        }
    }

    private void fill() {
        for (String level : List.of(QUORUM, STRONG)) {
            for (int i = 0; i < KEYS; i++) {
                for (String fate : List.of("kept", "overwritten", "deleted", "deleted later")) {
                    put(key(level, fate, i), "first " + i, level);
                }
                delete(key(level, "deleted", i), level);
            }
        }
        put("ключ 🔑", "значение", QUORUM);
        put("large", "v".repeat(200_000), QUORUM);
        put("expired", "for a moment", QUORUM + "&ttl=1ms");
        values.put("expired", List.of());
        put("lasting", "for ten years", QUORUM + "&ttl=87600h");
        assertThat(node.sendOnce(FrozenCluster.CLAIM, "POST", "/txn", FrozenCluster.TRANSFER)
                        .status())
                .isEqualTo(200);
        values.putAll(Map.of("from", List.of("-1"), "to", List.of("1")));
        assertThat(node.redis("HSET hash a 1 b 2", "SADD set x y", "SELECT 3", "SET other 3"))
                .containsExactly(":2", ":2", "+OK", "+OK");
        for (String command : List.of("HGETALL hash", "SMEMBERS set", "SELECT 3;GET other")) {
            redis.put(command, node.redis(command.split(";")).getLast());
        }
    }

    private void overwrite() {
        for (String level : List.of(QUORUM, STRONG)) {
            for (int i = 0; i < KEYS; i++) {
                delete(key(level, "deleted later", i), level);
                put(key(level, "overwritten", i), "second " + i, level);
            }
        }
    }

    private static String key(String level, String fate, int number) {
        return level.substring(level.indexOf('=') + 1) + "/" + fate + "/" + number;
    }

    private void put(String key, String value, String parameters) {
        NodeClient.Response response = node.put(key, value, parameters);
        assertThat(response.status()).as("put %s: %s", key, response).isEqualTo(200);
        values.put(key, List.of(value));
    }

    private void delete(String key, String parameters) {
        NodeClient.Response response = node.delete(key, parameters);
        assertThat(response.status()).as("delete %s: %s", key, response).isEqualTo(200);
        values.put(key, List.of());
    }
}
