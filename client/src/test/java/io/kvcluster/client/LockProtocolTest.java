package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvcluster.client.ScriptedLockStore.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Acquisition, renewal and release with scripted faults. The TTL is 10 s, so a lease is valid for 7.99 s. */
class LockProtocolTest {
    private static final LockOptions OPTIONS = LockOptions.of(ScriptedLockStore.TTL);
    private static final long MARGIN = TimeUnit.SECONDS.toNanos(2);

    private final ScriptedLockStore store = new ScriptedLockStore();
    private final List<LockOutcome.Failed> errors = new ArrayList<>();

    @Test
    void theDeadlineCountsFromBeforeTheRequest() {
        Lease lease = acquire();
        assertThat(lease.token()).isEqualTo(store.version());
        assertThat(lease.remainingNanos()).isEqualTo(7_990_000_000L - ScriptedLockStore.LATENCY);
    }

    @Test
    void aWaiterSendsNoWritesUntilTheKeyExpires() {
        store.set("other");
        long earlierToken = store.version();
        Lease lease = acquire();
        assertThat(lease.token()).isGreaterThan(earlierToken);
        assertThat(store.seconds()).isBetween(10.0, 10.5);
        assertThat(store.writes()).isEqualTo(2);
    }

    @Test
    void aWaitOfZeroTriesOnce() {
        store.set("other");
        assertThat(failToAcquire(Duration.ZERO)).isEqualTo(new LockOutcome.Busy());
        assertThat(store.writes()).isOne();
    }

    @Test
    void aLimitedWaitEndsAsBusy() {
        store.set("other");
        assertThat(failToAcquire(Duration.ofSeconds(3))).isEqualTo(new LockOutcome.Busy());
        assertThat(store.seconds()).isBetween(3.0, 3.5);
    }

    @Test
    void anUnavailableClusterIsNotReportedAsBusy() {
        store.afterScript(Fault.NO_LEADER);
        assertThat(failToAcquire(Duration.ZERO)).isEqualTo(new LockOutcome.Failed("NO_LEADER", "refused"));
    }

    @Test
    void aFinalTimeoutNamesTheEarlierRefusal() {
        store.script(Fault.NO_LEADER);
        store.afterScript(Fault.DELAYED);
        assertThat(failToAcquire(Duration.ZERO).toString())
                .contains("TIMEOUT", "an earlier attempt failed with NO_LEADER: refused");
    }

    @Test
    void siblingsFailAtOnce() {
        store.afterScript(Fault.SIBLINGS);
        assertThat(failToAcquire(Duration.ofMinutes(1)).toString()).contains("conflictResolution: LastWriterWins");
        assertThat(store.writes()).isOne();
    }

    @Test
    void anAcquisitionWithALostResponseIsRecognizedWithoutWaitingForItsExpiry() {
        store.script(Fault.RESPONSE_LOST);
        store.failReads(1);
        Lease lease = acquire();
        assertThat(store.seconds()).isLessThan(6);
        assertThat(lease.token()).isEqualTo(store.version());
    }

    @Test
    void anUnknownAcquisitionDoesNotClaimAnotherHoldersValue() {
        store.script(Fault.DELAYED);
        store.at(1, () -> store.set("other"));
        assertThat(failToAcquire(Duration.ofSeconds(4))).isEqualTo(new LockOutcome.Busy());
        store.deliverDelayed();
        assertThat(store.holder()).isEqualTo("other");
    }

    @Test
    void anAcquisitionThatIsAppliedDuringTheWaitIsRecognized() {
        store.script(Fault.DELAYED);
        store.at(1, () -> store.set("other"));
        store.at(5, () -> {
            store.set("");
            store.deliverDelayed();
        });
        acquire();
        assertThat(store.seconds()).isLessThan(7);
    }

    @Test
    void anAcquisitionThatFailsRemovesItsUnknownWrite() {
        store.script(Fault.RESPONSE_LOST, Fault.NO_LEADER, Fault.NO_LEADER);
        assertThat(failToAcquire(Duration.ZERO)).isInstanceOf(LockOutcome.Failed.class);
        assertThat(store.seconds()).isLessThan(10);
        assertThat(store.holder()).isEmpty();
    }

    @Test
    void aPauseDuringTheAcquisitionDoesNotYieldAnExpiredLease() {
        store.script(Fault.PAUSED);
        assertThat(acquire().remainingNanos()).isGreaterThan(7_000_000_000L);
    }

    @Test
    void anInterruptEndsTheWaitAndKeepsTheFlag() {
        store.set("other");
        store.at(1, Thread.currentThread()::interrupt);
        LockOutcome outcome = failToAcquire(Duration.ofMinutes(1));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(outcome.toString()).contains("INTERRUPTED");
        assertThat(store.holder()).isEqualTo("other");
    }

    @Test
    void aDuplicateAcquisitionAfterTheReleaseBlocksTheLockForOneTtl() {
        store.script(Fault.DELAYED);
        acquire().release();
        store.deliverDelayed();
        assertThat(store.holder()).isEqualTo("self");
        store.sleep(ScriptedLockStore.TTL.toNanos());
        assertThat(store.holder()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "RESPONSE_LOST", "DELAYED", "NO_LEADER"})
    void theLeaseSurvivesThreeFaultyRenewals(Fault fault) {
        Lease lease = acquire();
        long token = lease.token();
        store.script(fault, fault, fault);
        keepAliveFor30Seconds(lease);
        assertThat(lease.lost()).isNotDone();
        assertThat(lease.token()).isEqualTo(token);
        lease.release();
        assertThat(store.holder()).isEmpty();
    }

    @Test
    void aRenewalThatIsAppliedLateIsRecognizedDespiteAFailedRead() {
        Lease lease = acquire();
        store.script(Fault.DELAYED, Fault.NO_LEADER);
        store.failReads(1);
        store.at(3.5, store::deliverDelayed);
        keepAliveFor30Seconds(lease);
        assertThat(lease.lost()).isNotDone();
    }

    @ParameterizedTest
    @EnumSource(names = {"RESPONSE_LOST", "DELAYED", "NO_LEADER"})
    void theLossIsReportedAtTheDeadlineAndLeavesTheKey(Fault fault) {
        Lease lease = acquire();
        store.afterScript(fault);
        keepAliveFor30Seconds(lease);
        assertThat(lease.lost().getNow("")).contains("not renewed in time");
        assertThat(store.seconds()).isEqualTo(7.99);
        assertThat(store.holder()).isEqualTo("self");
    }

    @Test
    void aRenewalErrorIsVisibleUntilARenewalSucceeds() {
        Lease lease = acquire();
        List<Optional<String>> seen = new ArrayList<>();
        store.script(Fault.NO_LEADER, Fault.NO_LEADER);
        store.at(3.5, () -> seen.add(lease.renewalError()));
        store.at(5, () -> seen.add(lease.renewalError()));
        keepAliveFor30Seconds(lease);
        assertThat(seen).containsExactly(Optional.of("refused [NO_LEADER]"), Optional.empty());
    }

    @Test
    void aLastingErrorIsReportedOnceToAWaiter() {
        store.script(Fault.NO_LEADER, Fault.NO_LEADER, Fault.NO_LEADER, Fault.NO_LEADER);
        acquire();
        assertThat(errors).containsExactly(new LockOutcome.Failed("NO_LEADER", "refused"));
    }

    @Test
    void aLateResponseDoesNotReviveTheLease() {
        Lease lease = acquire();
        store.script(Fault.NO_LEADER, Fault.NO_LEADER, Fault.PAUSED);
        keepAliveFor30Seconds(lease);
        assertThat(lease.lost()).isDone();
        assertThat(lease.remainingNanos()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "other"})
    void aDeletedOrOverwrittenKeyIsLostAtTheNextRenewal(String holder) {
        Lease lease = acquire();
        store.set(holder);
        lease.keepAlive();
        assertThat(lease.lost().getNow("")).contains("deleted or overwritten");
        assertThat(store.seconds()).isLessThan(3);
        lease.release();
        assertThat(store.holder()).isEqualTo(holder);
    }

    @Test
    void closingTheClientLosesTheLock() {
        Lease lease = acquire();
        store.afterScript(Fault.CLIENT_CLOSED);
        lease.keepAlive();
        assertThat(lease.lost()).isCompletedWithValue("the client was closed");
    }

    @Test
    void aReleaseFindsARenewalWithALostResponse() {
        Lease lease = acquire();
        store.script(Fault.RESPONSE_LOST);
        store.at(2.5, lease::end);
        lease.keepAlive();
        assertThat(store.version()).isNotEqualTo(lease.token());
        lease.release();
        assertThat(store.holder()).isEmpty();
    }

    @Test
    void delayedRenewalsAndReleasesDoNotAffectTheNextHolder() {
        Lease lease = acquire();
        store.script(Fault.DELAYED, Fault.DELAYED);
        store.at(2.5, lease::end);
        lease.keepAlive();
        lease.release();
        assertThat(store.holder()).isEmpty();
        store.set("other");
        store.deliverDelayed();
        assertThat(store.holder()).isEqualTo("other");
    }

    @Test
    void aRepeatedReleaseDoesNotDeleteTheNextHolder() {
        Lease lease = acquire();
        store.script(Fault.RESPONSE_LOST);
        store.at(1, () -> store.set("other"));
        lease.release();
        assertThat(store.holder()).isEqualTo("other");
    }

    @Test
    void aReleaseStopsAfterFiveSeconds() {
        Lease lease = acquire();
        store.afterScript(Fault.NO_LEADER);
        lease.release();
        assertThat(store.seconds()).isBetween(5.0, 6.0);
    }

    @Test
    void optionsAreValidated() {
        assertThatThrownBy(() -> LockOptions.of(Duration.ofMillis(4999)))
                .hasMessage("ttl is 4.999 s, but a lock's TTL must be between 5 s and 24 h");
        assertThatThrownBy(() -> OPTIONS.withMaxWait(Duration.ofMillis(-1))).hasMessageContaining("maximum wait");
        assertThatThrownBy(() -> OPTIONS.withHolder(ByteString.copyFrom(new byte[4097])))
                .hasMessageContaining("4097 bytes");
    }

    @Test
    void valuesAreUniqueAndCarryTheHolder() {
        ByteString holder = ByteString.copyFromUtf8("host 1:80");
        assertThat(new LockValue(holder).current()).isNotEqualTo(new LockValue(holder).current());
        assertThat(KvLock.holderOf(new LockValue(holder).current())).isEqualTo(holder);
        assertThat(KvLock.holderOf(new LockValue(ByteString.EMPTY).current())).isEqualTo(ByteString.EMPTY);
    }

    private Lease acquire() {
        LockAcquisition.Result result = new LockAcquisition(store, OPTIONS, errors::add).run();
        assertThat(result).isInstanceOf(LockAcquisition.Result.Held.class);
        Lease lease = ((LockAcquisition.Result.Held) result).lease();
        assertSafe(lease);
        return lease;
    }

    private LockOutcome failToAcquire(Duration maxWait) {
        LockAcquisition.Result result = new LockAcquisition(store, OPTIONS.withMaxWait(maxWait), errors::add).run();
        assertThat(result).isInstanceOf(LockAcquisition.Result.NotHeld.class);
        return ((LockAcquisition.Result.NotHeld) result).outcome();
    }

    /** Checks the lease every 50 ms: it is safe, and never valid again once it was invalid. */
    private void keepAliveFor30Seconds(Lease lease) {
        AtomicBoolean wasInvalid = new AtomicBoolean();
        for (int step = 0; step < 600; step++) {
            store.at(step * 0.05, () -> {
                if (lease.remainingNanos() == 0) {
                    wasInvalid.set(true);
                } else {
                    assertThat(wasInvalid).isFalse();
                    assertSafe(lease);
                }
            });
        }
        store.at(30, lease::end);
        lease.keepAlive();
    }

    private void assertSafe(Lease lease) {
        assertThat(store.holder()).isEqualTo("self");
        assertThat(lease.remainingNanos()).isPositive().isLessThanOrEqualTo(store.nanosUntilExpiry() - MARGIN);
    }
}
