package io.kvcluster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Kv;
import io.kvcluster.client.KvException;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.KvTransaction;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WatchedMap;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The plain API of the client, against a real node. */
@WithKvStore
class KvIT {
    private static final Duration HOUR = Duration.ofHours(1);

    private static void assertFails(String reason, Runnable call) {
        assertThatExceptionOfType(KvException.class)
                .isThrownBy(call::run)
                .extracting(KvException::reason)
                .isEqualTo(reason);
    }

    private static long version(Kv kv, String key) {
        return kv.client()
                .values(ByteString.copyFromUtf8(key), Duration.ofSeconds(30))
                .findFirst()
                .orElseThrow()
                .version();
    }

    @Test
    void stringsAndBytesAreStoredUnchanged(Kv kv) {
        byte[] large = new byte[1 << 20];
        large[7] = (byte) 0xff;
        kv.put("a/caf\u00e9", "\ud83c\udf75");
        kv.put("a/empty", "");
        kv.put("large", large);

        assertThat(kv.getAll("a/")).isEqualTo(Map.of("a/caf\u00e9", "\ud83c\udf75", "a/empty", ""));
        assertThat(kv.getBytes("large").orElseThrow()).isEqualTo(large);
        assertFails("NOT_TEXT", () -> kv.get("large"));
        assertFails("NOT_TEXT", () -> kv.getAll(""));

        kv.delete("large");
        assertThat(kv.getBytes("large")).isEmpty();
    }

    @Test
    void aWriteThatIsNotAppliedThrows(Kv kv) {
        assertFails("VALUE_TOO_LARGE", () -> kv.put("k", new byte[1_100_000]));
        assertFails("KEY_EMPTY", () -> kv.put("", "v"));
        assertThatIllegalArgumentException().isThrownBy(() -> kv.put("k\ud83c", "v"));
        assertThatIllegalArgumentException().isThrownBy(() -> kv.put("k", "v", Duration.ZERO));
        assertThat(kv.getAll("")).isEmpty();

        kv.put("text", "x");
        assertFails("NOT_AN_INTEGER", () -> kv.increment("text", 1));
    }

    @Test
    void eachWriteCanHaveATtl(Kv kv) {
        kv.put("put", "v", HOUR);
        assertThat(kv.putIfAbsent("new", "first", HOUR)).isTrue();
        assertThat(kv.putIfAbsent("new", "second")).isFalse();
        assertThat(kv.increment("counter", 5, HOUR)).isEqualTo(5);
        kv.transact(transaction -> transaction.put("transaction", "v", HOUR));

        assertThat(kv.get("new")).hasValue("first");
        assertThat(kv.client().values(ByteString.EMPTY, RequestOptions.DEFAULT.timeout()))
                .hasSize(4)
                .allMatch(value -> value.expiresAt().isPresent());
    }

    @Test
    void aPrefixIsReadAcrossPages(Kv kv) {
        for (int i = 0; i < 3; i++) {
            kv.put("p/" + i, "v".repeat(700_000));
        }
        assertThat(kv.getAll("p/").keySet()).containsExactly("p/0", "p/1", "p/2");
    }

    @Test
    void concurrentRepetitionsOfAPaymentChargeOnce(Kv kv) {
        AtomicInteger charges = new AtomicInteger();
        try (ExecutorService callers = Executors.newFixedThreadPool(8)) {
            for (int i = 0; i < 8; i++) {
                callers.execute(() -> charges.addAndGet(kv.transactAndGet(transaction -> {
                    if (transaction.get("payments/41").isPresent()) {
                        return 0;
                    }
                    transaction.put("charged", transaction.get("charged").orElse("") + "30;");
                    transaction.put("payments/41", "30");
                    return 1;
                })));
            }
        }
        assertThat(charges).hasValue(1);
        assertThat(kv.get("charged")).hasValue("30;");
    }

    @Test
    void anExceptionDiscardsTheWritesOfATransaction(Kv kv) {
        assertThatIllegalStateException()
                .isThrownBy(() -> kv.transact(transaction -> {
                    transaction.put("k", "v");
                    throw new IllegalStateException();
                }));
        assertThat(kv.get("k")).isEmpty();
    }

    @Test
    void aCallThatWouldEscapeItsTransactionIsRefused(Kv kv) {
        assertThatIllegalStateException().isThrownBy(() -> kv.transact(_ -> kv.get("k")));
        assertThatIllegalStateException().isThrownBy(() -> kv.transact(_ -> kv.put("k", "v")));
        KvTransaction ended = kv.transactAndGet(transaction -> transaction);
        assertThatIllegalStateException().isThrownBy(() -> ended.put("k", "v"));
        assertThat(kv.get("k")).isEmpty();
    }

    @Test
    void aTransactionThatRequiresALockCommitsAcrossARenewal(Kv kv) {
        try (KvLock lock = kv.lock("lock", Duration.ofSeconds(5))) {
            AtomicInteger runs = new AtomicInteger();
            kv.transact(transaction -> {
                runs.incrementAndGet();
                transaction.requireHeld(lock);
                await("a renewal").until(() -> version(kv, "lock") > lock.token());
                transaction.put("report", "written");
            });
            assertThat(runs).hasValue(1);
        }
        assertThat(kv.get("report")).hasValue("written");
    }

    @Test
    void aHolderThatHasNotNoticedItsLossCannotWrite(Kv kv) {
        try (KvLock paused = kv.lock("lock", HOUR)) {
            assertThat(kv.tryLock("lock", HOUR, Duration.ZERO)).isEmpty();
            kv.delete("lock"); // As at the end of its lease.
            try (KvLock next = kv.lock("lock", HOUR)) {
                assertThat(paused.isHeld()).isTrue();
                assertFails("LOCK_LOST", () -> write(kv, paused, "stale"));
                assertThat(kv.get("report")).isEmpty();
                write(kv, next, "current");
            }
            assertFails("LOCK_LOST", () -> write(kv, paused, "stale"));
        }
        assertThat(kv.get("report")).hasValue("current");
    }

    private static void write(Kv kv, KvLock lock, String report) {
        kv.transact(transaction -> {
            transaction.put("report", report);
            transaction.requireHeld(lock);
        });
    }

    @Test
    void aWatchedMapFollowsPutsDeletesAndExpiry(Kv kv) {
        kv.put("flags/old", "on");
        kv.put("other", "on");
        try (WatchedMap flags = kv.watchMap("flags/")) {
            assertThat(flags.getAll()).isEqualTo(Map.of("flags/old", "on"));

            kv.put("flags/new", "on");
            kv.delete("flags/old");
            await().until(() -> flags.getAll().equals(Map.of("flags/new", "on")));

            kv.put("flags/new", "off", Duration.ofMillis(100));
            await().until(() -> flags.getAll().isEmpty());
        }
    }
}
