package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.PutRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the prefix search across all partitions on real nodes. */
@Tag("tier2")
class FindKeysIT {
    @TempDir
    private Path directory;

    @Test
    void listsLiveKeysOfAllPartitionsInOrderEvenWithOneNodeDown() throws Exception {
        try (ThreeNodes nodes = new ThreeNodes(directory, "127.23.8")) {
            nodes.startAll();
            nodes.pushFirstRing("LastWriterWins");
            await().atMost(Duration.ofSeconds(60)).until(() -> put(nodes, "a", 0));
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                String key = "user/%02d".formatted(i);
                assertThat(put(nodes, key, 0)).isTrue();
                expected.add(key);
            }
            assertThat(put(nodes, "user", 0) && put(nodes, "user0", 0) && put(nodes, "user/\u00ff", 0))
                    .isTrue();
            expected.add("user/\u00ff");
            for (String gone : List.of("user/00", "user/07", "user/39")) {
                nodes.kv(1)
                        .delete(DeleteRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(gone))
                                .setConsistency(Consistency.QUORUM)
                                .build());
                expected.remove(gone);
            }
            assertThat(put(nodes, "user/passing", 1)).isTrue();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !find(nodes, 0, "user/", 1000).contains("user/passing"));

            for (int node = 0; node < 3; node++) {
                assertThat(find(nodes, node, "user/", 7)).as("node " + node).containsExactlyElementsOf(expected);
            }
            assertThat(find(nodes, 0, "", 1000)).hasSize(expected.size() + 3).startsWith("a", "user", "user/01");
            assertThat(find(nodes, 0, "user/1", 3)).hasSize(10);
            assertThat(find(nodes, 0, "nobody", 3)).isEmpty();

            nodes.stop(2);
            assertThat(find(nodes, 0, "user/", 7)).containsExactlyElementsOf(expected);
            nodes.stop(1);
            assertThatThrownBy(() -> find(nodes, 0, "user/", 7))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("too few replicas");
        }
    }

    @Test
    void theNumberOfDeletedKeysSkippedPerRequestDoesNotDependOnTheLimit() throws Exception {
        try (ThreeNodes nodes = new ThreeNodes(directory, "127.23.8")) {
            nodes.startAll();
            nodes.pushFirstRing("LastWriterWins");
            await().atMost(Duration.ofSeconds(60)).until(() -> put(nodes, "a", 0));
            List<String> live =
                    IntStream.range(1_500, 1_530).mapToObj("p/%04d"::formatted).toList();
            live.forEach(key -> assertThat(put(nodes, key, 0)).isTrue());
            for (int from = 0; from < 1_500; from += 100) {
                BatchRequest.Builder deletes = BatchRequest.newBuilder().setConsistency(Consistency.QUORUM);
                for (int i = from; i < from + 100; i++) {
                    deletes.addOperationsBuilder()
                            .getDeleteBuilder()
                            .setKey(ByteString.copyFromUtf8("p/%04d".formatted(i)));
                }
                assertThat(nodes.kv(0).batch(deletes.build()).getResultsList())
                        .noneMatch(result -> result.hasFailure());
            }

            for (int limit : List.of(1, 10, 1_000)) {
                FindKeysRequest.Builder request = FindKeysRequest.newBuilder()
                        .setPrefix(ByteString.copyFromUtf8("p/"))
                        .setLimit(limit);
                FindKeysResponse first = nodes.kv(0).findKeys(request.build());
                assertThat(first.getKeysList())
                        .as("the work per request is bounded")
                        .isEmpty();
                assertThat(first.getNext().toStringUtf8()).as("limit %d", limit).isGreaterThanOrEqualTo("p/0999");
                FindKeysResponse second =
                        nodes.kv(0).findKeys(request.setAfter(first.getNext()).build());
                assertThat(second.getKeysList().stream().map(ByteString::toStringUtf8))
                        .containsExactlyElementsOf(live.subList(0, Math.min(limit, live.size())));
                assertThat(find(nodes, 1, "p/", limit)).isEqualTo(live);
            }
        }
    }

    private static boolean put(ThreeNodes nodes, String key, long ttlMillis) {
        try {
            nodes.kv(0)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setConsistency(Consistency.QUORUM)
                            .setTtlMillis(ttlMillis)
                            .build());
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    /** Returns the keys of all pages. */
    private static List<String> find(ThreeNodes nodes, int node, String prefix, int limit) {
        List<String> keys = new ArrayList<>();
        ByteString after = ByteString.EMPTY;
        do {
            FindKeysResponse page = nodes.kv(node)
                    .findKeys(FindKeysRequest.newBuilder()
                            .setPrefix(ByteString.copyFromUtf8(prefix))
                            .setAfter(after)
                            .setLimit(limit)
                            .build());
            assertThat(page.getKeysCount()).isLessThanOrEqualTo(limit);
            page.getKeysList().forEach(key -> keys.add(key.toStringUtf8()));
            after = page.getNext();
        } while (!after.isEmpty());
        return keys;
    }
}
