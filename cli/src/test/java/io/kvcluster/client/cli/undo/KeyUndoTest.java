package io.kvcluster.client.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.LockOptions;
import io.kvcluster.client.LockOutcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.Sibling;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyUndoTest {
    @Test
    void aWriteWithAnUnknownOutcomeIsRepeatedIfTheKeyIsUnchanged() throws Exception {
        assertThat(undoWithLostResponse(false)).isEqualTo(Difference.DELETED);
    }

    @Test
    void aWriteWithAnUnknownOutcomeIsNotRepeatedOverAnotherClientsDelete() {
        assertThatThrownBy(() -> undoWithLostResponse(true))
                .hasMessageContaining("was not repeated because the key has changed since");
    }

    @Test
    void aReleasedLockOfTheJavaClientDoesNotReturn() throws Exception {
        try (FakeCluster cluster = FakeCluster.onLoopback(1);
                KvClient client = KvClient.connect(KvClientConfig.of(cluster.seed(0)))) {
            ByteString key = ByteString.copyFromUtf8("k");
            Duration ttl = Duration.ofHours(24);
            Instant time = Instant.now();
            Sibling.Builder held = Sibling.newBuilder()
                    .setVersion(time.toEpochMilli() << 16)
                    .setExpiresAtMillis(time.plus(ttl).toEpochMilli());
            try (KvLock _ = ((LockOutcome.Acquired) client.lock(key, LockOptions.of(ttl))).lock()) {
                held.setValue(cluster.node(0).map().get(key).value());
            }
            RequestOptions options = RequestOptions.DEFAULT.within(Duration.ofMinutes(1));

            Comparison result = new KeyUndo(client, options, time, Clock.systemUTC(), Set.of(Difference.DELETED), true)
                    .run(key, List.of(held.build()));

            assertThat(cluster.node(0).map()).isEmpty();
            assertThat(result.difference()).isEqualTo(Difference.LOCK);
        }
    }

    private static Difference undoWithLostResponse(boolean deletedAgain) throws IOException, InterruptedException {
        try (FakeCluster cluster = FakeCluster.onLoopback(1);
                KvClient client = KvClient.connect(KvClientConfig.of(cluster.seed(0)))) {
            cluster.node(0).recordTransactions();
            // The refusal ends the client's own resends, which have a receipt.
            cluster.node(0)
                    .scriptWrites(
                            new Behaviour.ApplyAndLose(() -> cluster.write(deletedAgain ? "k" : "other", "")),
                            new Behaviour.Refuse(Status.Code.FAILED_PRECONDITION, Reason.READ_ONLY));
            Sibling earlier = Sibling.newBuilder()
                    .setValue(ByteString.copyFromUtf8("v"))
                    .setVersion(1)
                    .build();
            RequestOptions options = RequestOptions.DEFAULT.within(Duration.ofMinutes(1));
            return new KeyUndo(client, options, Instant.now(), Clock.systemUTC(), Set.of(Difference.DELETED), false)
                    .run(ByteString.copyFromUtf8("k"), List.of(earlier))
                    .difference();
        }
    }
}
