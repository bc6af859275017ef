package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.backup.RestoreChecker.Rule;
import io.kvcluster.e2e.backup.Write.Result;
import io.kvcluster.node.version.Hlc;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RestoreCheckerTest {
    private static final long COMPLETE_UNTIL = 8_000;
    private static final long RESTORED_TO = 10_000;
    private static final long READ_AT = 20_000;
    private static final Write OLD = put(1_000, Level.QUORUM);

    @Test
    void theNewestGuaranteedWriteIsRequired() {
        for (Level level : List.of(Level.QUORUM, Level.ALL, Level.STRONG)) {
            Write newer = put(2_000, level);
            assertThat(check(valueOf(newer), OLD, newer)).isEmpty();
            assertThat(check(valueOf(OLD), OLD, newer)).containsExactly(Rule.LOST_WRITE);
            assertThat(check(null, OLD, newer)).containsExactly(Rule.LOST_WRITE);
        }
    }

    @Test
    void weakRecentAndUnknownWritesAreOptional() {
        for (Write optional : List.of(
                put(2_000, Level.EVENTUAL),
                put(COMPLETE_UNTIL, Level.QUORUM),
                ending(Result.UNKNOWN, put(2_000, Level.QUORUM)))) {
            assertThat(check(valueOf(OLD), OLD, optional)).isEmpty();
            assertThat(check(valueOf(optional), OLD, optional)).isEmpty();
            assertThat(check(null, OLD, optional)).containsExactly(Rule.LOST_WRITE);
            assertThat(check(null, optional)).isEmpty();
        }
    }

    @Test
    void aDeletedKeyMustNotReturn() {
        assertThat(check(null, OLD, delete(2_000))).isEmpty();
        assertThat(check(valueOf(OLD), OLD, delete(2_000))).containsExactly(Rule.DELETED_KEY_RETURNED);
    }

    @Test
    void onlyADeleteThatMaySupersedeTheWriteExplainsAnAbsentKey() {
        assertThat(check(null, OLD, delete(9_000))).isEmpty();
        assertThat(check(null, OLD, ending(Result.UNKNOWN, delete(500)))).isEmpty();
        for (Write delete : List.of(delete(500), delete(RESTORED_TO + 1), ending(Result.REJECTED, delete(2_000)))) {
            assertThat(check(null, OLD, delete)).containsExactly(Rule.LOST_WRITE);
        }
    }

    @Test
    void nothingLaterMayBePresent() {
        Write last = put(RESTORED_TO, Level.EVENTUAL);
        Write later = put(RESTORED_TO + 1, Level.EVENTUAL);
        Write delayed = ending(Result.UNKNOWN, put(9_000, Level.QUORUM));
        assertThat(check(valueOf(last), last, later)).isEmpty();
        assertThat(check(valueOf(later), last, later)).containsExactly(Rule.LATER_WRITE);
        assertThat(check(new Contents.Value("v9000", Hlc.of(RESTORED_TO + 1, 0), 0), delayed))
                .containsExactly(Rule.LATER_WRITE);
    }

    @Test
    void aValueMustComeFromAWriteThatMayHaveBeenApplied() {
        assertThat(check(valueOf(OLD))).containsExactly(Rule.NEVER_WRITTEN);
        assertThat(check(valueOf(OLD), ending(Result.REJECTED, OLD))).containsExactly(Rule.NEVER_WRITTEN);
    }

    @Test
    void versionAndExpiryMustBePreserved() {
        Write expiring = lasting(60_000, OLD);
        assertThat(check(new Contents.Value("v1000", OLD.version(), 61_000), expiring))
                .isEmpty();
        assertThat(check(new Contents.Value("v1000", OLD.version() + 1, 0), OLD))
                .containsExactly(Rule.WRONG_VERSION);
        assertThat(check(new Contents.Value("v1000", OLD.version(), 61_001), expiring))
                .containsExactly(Rule.WRONG_EXPIRY);
        assertThat(check(valueOf(OLD), expiring)).containsExactly(Rule.WRONG_EXPIRY);
    }

    @Test
    void anExpiredValueCountsAsDeleted() {
        Write expired = lasting(1_000, put(2_000, Level.QUORUM));
        assertThat(check(null, OLD, expired)).isEmpty();
        assertThat(check(valueOf(expired), OLD, expired)).containsExactly(Rule.EXPIRED_VALUE);
        assertThat(check(valueOf(OLD), OLD, expired)).containsExactly(Rule.LOST_WRITE);
        assertThat(check(null, lasting(60_000, OLD))).containsExactly(Rule.LOST_WRITE);
    }

    @Test
    void coverageCountsOnlyKeysWithOnePossibleState() {
        assertThat(checker(lasting(60_000, OLD), delete(11_000)).coverage())
                .isEqualTo(new RestoreChecker.Coverage(1, 1, 0, 1));
        assertThat(checker(OLD, delete(2_000)).coverage()).isEqualTo(new RestoreChecker.Coverage(0, 0, 1, 0));
        assertThat(checker(delete(2_000)).coverage()).isEqualTo(new RestoreChecker.Coverage(0, 0, 0, 0));
        assertThat(checker(OLD, delete(9_000)).coverage()).isEqualTo(new RestoreChecker.Coverage(0, 0, 0, 0));
    }

    private static List<Rule> check(Contents.@Nullable Value found, Write... history) {
        Contents restored = new Contents(found == null ? Map.of() : Map.of("key", found), READ_AT, READ_AT);
        return checker(history).check(restored).stream()
                .map(RestoreChecker.Violation::rule)
                .toList();
    }

    private static RestoreChecker checker(Write... history) {
        return new RestoreChecker(List.of(history), COMPLETE_UNTIL, RESTORED_TO);
    }

    private static Contents.Value valueOf(Write write) {
        long version = Hlc.of(write.startMillis(), 0);
        return new Contents.Value(Objects.requireNonNull(write.value()), version, write.expiryMillis());
    }

    private static Write put(long millis, Level level) {
        return new Write("key", "v" + millis, level, 0, millis, millis, Result.ACKNOWLEDGED, Hlc.of(millis, 0));
    }

    private static Write delete(long millis) {
        return new Write("key", null, Level.QUORUM, 0, millis, millis, Result.ACKNOWLEDGED, Hlc.of(millis, 0));
    }

    private static Write ending(Result result, Write write) {
        return new Write(
                write.key(),
                write.value(),
                write.level(),
                write.expiryMillis(),
                write.startMillis(),
                write.endMillis(),
                result,
                0);
    }

    private static Write lasting(long ttlMillis, Write write) {
        return new Write(
                write.key(),
                write.value(),
                write.level(),
                write.startMillis() + ttlMillis,
                write.startMillis(),
                write.endMillis(),
                write.result(),
                write.version());
    }
}
