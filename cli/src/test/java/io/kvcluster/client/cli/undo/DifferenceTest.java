package io.kvcluster.client.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Reading;
import io.kvcluster.proto.kv.Sibling;
import io.kvcluster.proto.kv.ValueType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The undo is to the time 100, and runs at 200. */
class DifferenceTest {
    private static final Reading MISSING =
            new Reading(new GetOutcome.NotFound(ByteString.EMPTY), Optional.empty(), List.of());

    private static Sibling.Builder archived() {
        return Sibling.newBuilder().setValue(ByteString.copyFromUtf8("old")).setVersion(50L << 16);
    }

    private static Reading written(String value, long millis) {
        return new Reading(
                new GetOutcome.Found(ByteString.copyFromUtf8(value), millis << 16, ByteString.EMPTY, List.of(), null),
                Optional.empty(),
                List.of());
    }

    private static Difference of(Sibling.Builder earlier, Reading current) {
        return Difference.of(List.of(earlier.build()), Instant.ofEpochMilli(100), current, Instant.ofEpochMilli(200));
    }

    @Test
    void onlyAValueThatWouldStillBeLiveIsRestored() {
        assertThat(of(archived(), MISSING)).isEqualTo(Difference.DELETED);
        assertThat(of(archived().setExpiresAtMillis(201), MISSING)).isEqualTo(Difference.DELETED);
        assertThat(of(archived().setExpiresAtMillis(200), MISSING)).isEqualTo(Difference.EXPIRED);
        assertThat(of(archived().setExpiresAtMillis(100), MISSING)).isEqualTo(Difference.ABSENT);
        assertThat(of(archived().setDeleted(true), MISSING)).isEqualTo(Difference.ABSENT);
    }

    @Test
    void anEarlierValueThatHasExpiredSinceCountsAsAbsent() {
        assertThat(of(archived().setExpiresAtMillis(200), written("new", 150))).isEqualTo(Difference.CREATED);
    }

    @Test
    void anEarlierValueThatTheClusterHasNotExpiredYetIsNotNew() {
        Reading current = new Reading(written("old", 50).outcome(), Optional.of(Instant.ofEpochMilli(200)), List.of());

        assertThat(of(archived().setExpiresAtMillis(200), current)).isEqualTo(Difference.UNCHANGED);
    }

    @Test
    void theValueTheTypeAndTheExpiryTimeAreCompared() {
        assertThat(of(archived(), written("old", 150))).isEqualTo(Difference.UNCHANGED);
        assertThat(of(archived(), written("new", 150))).isEqualTo(Difference.CHANGED);
        assertThat(of(archived().setExpiresAtMillis(300), written("old", 150))).isEqualTo(Difference.CHANGED);
        assertThat(of(archived().setValueType(ValueType.VALUE_TYPE_SET), written("old", 150)))
                .isEqualTo(Difference.CHANGED);
        assertThat(of(archived().setDeleted(true), written("new", 150))).isEqualTo(Difference.CREATED);
    }

    @Test
    void aWriteJustBeforeTheTimeIsKeptAlthoughTheRecoveryPointLacksIt() {
        assertThat(of(archived(), written("new", 100))).isEqualTo(Difference.UNCHANGED);
        assertThat(of(archived().setDeleted(true), written("new", 99))).isEqualTo(Difference.UNCHANGED);
        assertThat(of(archived(), written("rolled back", 40))).isEqualTo(Difference.CHANGED);
    }
}
