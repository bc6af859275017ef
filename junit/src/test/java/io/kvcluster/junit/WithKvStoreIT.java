package io.kvcluster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.Kv;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

@WithKvStore
class WithKvStoreIT {
    @BeforeEach
    void seed(Kv kv) {
        kv.put("seed", "1");
    }

    /** The second repetition sends the same request as the first, and the third another one with its key. */
    @RepeatedTest(3)
    void eachTestStartsWithoutTheKeysLocksAndIdempotencyKeysOfTheOthers(Kv kv, RepetitionInfo repetition) {
        assertThat(kv.getAll("")).isEqualTo(Map.of("seed", "1"));
        assertThat(kv.tryLock("never released", Duration.ofHours(1), Duration.ZERO))
                .isPresent();
        kv.put("kvcluster.db.3/session", "of Redis database 3");

        long amount = repetition.getCurrentRepetition() == 3 ? 31 : 30;
        RequestOptions keyed = RequestOptions.DEFAULT.idempotent("payment-41");
        ByteString key = ByteString.copyFromUtf8("charged");
        TxnOutcome first = kv.client().increment(key, amount, keyed);
        TxnOutcome second = kv.client().increment(key, amount, keyed);

        assertThat(first).isInstanceOf(TxnOutcome.Applied.class);
        assertThat(first.replayed()).isFalse();
        assertThat(second.replayed()).isTrue();
        assertThat(kv.get("charged")).hasValue(Long.toString(amount));
    }

    @Test
    void allThreeAddressesLeadToTheStore(TestStore store) throws Exception {
        try (Kv kv = Kv.connect(KvClientConfig.fromEnvironment(store.variables()::get))) {
            assertThat(kv.get("seed")).hasValue("1");
        }
        try (InputStream body = URI.create(store.httpUrl() + "/kv/seed").toURL().openStream()) {
            assertThat(body.readAllBytes()).asString().contains("\"value\":\"1\"");
        }
        URI redis = URI.create(store.redisUrl());
        try (Socket socket = new Socket(redis.getHost(), redis.getPort())) {
            socket.getOutputStream()
                    .write("EVAL \"return redis.call('INCR', KEYS[1])\" 1 seed\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readNBytes(4)).asString().isEqualTo(":2\r\n");
        }
    }

    @Test
    void theClientKeepsTheAddressAtWhichItFoundTheNode(Kv kv, TestStore store) {
        assertThat(kv.client().awaitConnected(Duration.ofSeconds(30))).isTrue();
        assertThat(kv.client().addresses()).isEqualTo(Map.of("standalone", Address.parse(store.server(), 1)));
    }
}
