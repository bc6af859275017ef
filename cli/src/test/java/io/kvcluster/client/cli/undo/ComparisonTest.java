package io.kvcluster.client.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Reading;
import io.kvcluster.proto.kv.Sibling;
import io.kvcluster.proto.kv.ValueType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The undo is to the time 100, and runs at 200. */
class ComparisonTest {
    private static final String ID = "0b9c1f4e-6f0a-4d5e-9a57-3c1d2b7e8f10";
    private static final long NEVER = 0;
    private static final long LATER = 10_000;
    private static final Sibling.Builder NONE = archived("", NEVER).setDeleted(true);
    private static final Reading MISSING =
            new Reading(new GetOutcome.NotFound(ByteString.EMPTY), Optional.empty(), List.of());

    @ParameterizedTest
    @ValueSource(strings = {ID, ID + " 10.0.0.7:9000", "0b9c1f4e6f0a4d5e9a573c1d2b7e8f10"})
    void aLockIsNeverCreatedChangedOrDeleted(String lock) {
        assertThat(of(archived(lock, LATER), MISSING)).containsOnly(Difference.LOCK);
        assertThat(of(archived(lock, LATER), current("data", NEVER))).containsOnly(Difference.LOCK);
        assertThat(of(archived("data", NEVER), current(lock, LATER))).containsOnly(Difference.LOCK);
        assertThat(of(archived(lock, 200), current(lock, LATER))).containsOnly(Difference.LOCK);
        assertThat(of(NONE, current(lock, LATER))).containsOnly(Difference.LOCK);
    }

    @Test
    void aRedissonLockIsRecognizedAmongHashes() {
        assertThat(of(hash("[[\"" + ID + ":57\",\"1\"]]"), MISSING)).containsOnly(Difference.LOCK);
        assertThat(of(hash("[[\"" + ID + ":57:write\",\"1\"],[\"mode\",\"write\"]]"), MISSING))
                .containsOnly(Difference.LOCK);
        assertThat(of(hash("[[\"user\",\"" + ID + "\"]]"), MISSING))
                .containsExactly(Difference.TTL, Difference.DELETED);
    }

    @Test
    void anotherKeyWithATtlIsUndoneOnlyOnRequest() {
        assertThat(of(archived("a", LATER), MISSING)).containsExactly(Difference.TTL, Difference.DELETED);
        assertThat(of(archived("a", LATER), current("b", NEVER))).containsExactly(Difference.TTL, Difference.CHANGED);
        assertThat(of(archived("a", NEVER), current("b", LATER))).containsExactly(Difference.TTL, Difference.CHANGED);
        assertThat(of(NONE, current("b", LATER))).containsExactly(Difference.TTL, Difference.CREATED);
        assertThat(of(archived("a", LATER), current("a", LATER))).containsOnly(Difference.UNCHANGED);
    }

    @Test
    void anIdIsNotALockWithoutTheTtlOfOne() {
        assertThat(of(archived(ID, NEVER), MISSING)).containsOnly(Difference.DELETED);
        assertThat(of(archived(ID, Duration.ofDays(2).toMillis()), MISSING))
                .containsExactly(Difference.TTL, Difference.DELETED);
        assertThat(of(archived(ID + "x", LATER), MISSING)).containsExactly(Difference.TTL, Difference.DELETED);
    }

    @Test
    void anExpiredValueDoesNotProtectALaterValueWithoutATtl() {
        assertThat(of(archived("a", 200), current("b", NEVER))).containsOnly(Difference.CREATED);
        assertThat(of(archived(ID, 200), current("b", NEVER))).containsOnly(Difference.CREATED);
    }

    /** Returns the difference without and with {@code --include-ttl}. */
    private static List<Difference> of(Sibling.Builder earlier, Reading current) {
        return List.of(false, true).stream()
                .map(includeTtl -> Comparison.of(
                                List.of(earlier.build()),
                                Instant.ofEpochMilli(100),
                                current,
                                Instant.ofEpochMilli(200),
                                includeTtl)
                        .difference())
                .toList();
    }

    private static Sibling.Builder hash(String json) {
        return archived(json, LATER).setValueType(ValueType.VALUE_TYPE_HASH);
    }

    private static Sibling.Builder archived(String value, long expiresAtMillis) {
        return Sibling.newBuilder()
                .setValue(ByteString.copyFromUtf8(value))
                .setVersion(50L << 16)
                .setExpiresAtMillis(expiresAtMillis);
    }

    private static Reading current(String value, long expiresAtMillis) {
        return new Reading(
                new GetOutcome.Found(ByteString.copyFromUtf8(value), 150L << 16, ByteString.EMPTY, List.of(), null),
                expiresAtMillis == NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(expiresAtMillis)),
                List.of());
    }
}
