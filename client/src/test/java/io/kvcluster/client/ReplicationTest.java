package io.kvcluster.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The replication option and the errors of linked clusters. Like a released node, the fake ignores the option. */
class ReplicationTest {
    private static final ByteString KEY = copyFromUtf8("k");
    private static final RequestOptions SYNC =
            RequestOptions.DEFAULT.replicated(Replication.SYNC).within(Duration.ofMinutes(1));
    private final FakeCluster cluster = FakeCluster.inProcess(1);
    private final FakeNode node = cluster.node(0);
    private final KvClient client = cluster.client();

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void copiesKeepTheMode() {
        assertThat(SYNC.at(Level.ALL)
                        .after(KEY)
                        .lasting(Duration.ofDays(1))
                        .within(Duration.ofSeconds(1))
                        .replication())
                .isEqualTo(Replication.SYNC);
        assertThat(new RequestOptions(Level.DEFAULT, Duration.ofSeconds(5), ByteString.EMPTY, Duration.ZERO)
                        .replication())
                .isEqualTo(Replication.DEFAULT);
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "SYNC"})
    void everyWriteCarriesTheModeEvenIfTheClientHasNotSeenTheLinkYet(Replication mode) {
        assertThat(client.awaitRing(Duration.ofMinutes(1))).isPresent();
        cluster.link();
        RequestOptions options = SYNC.replicated(mode);

        client.put(KEY, KEY, options);
        client.putUntilAsync(KEY, KEY, Instant.now().plusSeconds(60), options).join();
        client.putIf(new Condition.Present(), KEY, KEY, options);
        client.deleteIf(new Condition.Present(), KEY, options);
        client.delete(KEY, options);
        client.batch(List.of(new BatchItem.Delete(KEY, ByteString.EMPTY)), options);

        assertThat(node.replications()).hasSize(6).containsOnly(mode.wire());
    }

    @Test
    void theRingIncludesTheLink() {
        cluster.link();
        try (KvClient later = cluster.client()) {
            assertThat(later.awaitRing(Duration.ofMinutes(1))
                            .orElseThrow()
                            .link()
                            .isPrimary())
                    .isTrue();
        }
    }

    @Test
    void linkDownIsRetried() {
        cluster.link();
        node.script(new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.LINK_DOWN));

        assertThat(client.put(KEY, KEY, SYNC)).isInstanceOf(WriteOutcome.Applied.class);
        assertThat(node.puts()).isEqualTo(2);
    }

    @Test
    void aFailureAfterTheLocalWriteIsUnknownAndNotRetried() {
        cluster.link();
        node.script(new Behaviour.ApplyAndFail(Status.Code.UNKNOWN, Reason.LINK_DOWN));

        assertThat(client.put(KEY, KEY, SYNC)).isInstanceOf(WriteOutcome.Unknown.class);
        assertThat(node.puts()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"READ_ONLY,a cluster that accepts writes", "MULTI_WRITER_KEY,outside spec.link.multiWriterPrefixes"})
    void finalRefusalsAreNotRetriedByWritesOrLocks(Reason reason, String advice) {
        node.always(new Behaviour.Refuse(Status.Code.FAILED_PRECONDITION, reason));

        assertThat(client.put(KEY, KEY, SYNC.replicated(Replication.DEFAULT)))
                .isInstanceOfSatisfying(WriteOutcome.NotApplied.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(reason.name());
                    assertThat(refused.retryable()).isFalse();
                });
        assertThat(client.lock(KEY, Duration.ofSeconds(30)))
                .isInstanceOfSatisfying(LockOutcome.Failed.class, failed -> {
                    assertThat(failed.reason()).isEqualTo(reason.name());
                    assertThat(failed.message()).contains(advice);
                });
        assertThat(node.puts()).isEqualTo(2);
    }
}
