package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.txn.TxnClaim;
import io.kvcluster.proto.txn.TxnClaimRequest;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs a transaction with an idempotency key, on the node that received it (ADR 54). A caller's key is first claimed in
 * the partition to which that key hashes. The request then runs in the form of its first attempt, whose home has the receipt.
 * If the home's log orders that partition, a new request stores its claim in its own entry instead.
 *
 * <p><b>Must</b>: a request without a claim can only replay. It could otherwise apply again in another home.
 */
final class KeyedRequest {
    /** A first attempt further in the future could outlast its receipt unnoticed. */
    private static final long MAX_AHEAD_MILLIS = 60_000;

    /** These also stop an earlier attempt that is still on its way. NOT_LEADER must stay a redirect. */
    private static final Set<Reason> LASTING = EnumSet.of(
            Reason.DISK_FULL, Reason.READ_ONLY, Reason.LINK_DOWN, Reason.NOT_LEADER, Reason.MULTI_WRITER_KEY);

    private final Coordinator coordinator;
    private final ReplicaSet.NodeServices node;
    private final Loop loop;
    private final Command.Txn command;
    private final Transaction.Idempotency request;
    private final Consumer<Outcome> done;

    KeyedRequest(Coordinator coordinator, Loop loop, Command.Txn command, Consumer<Outcome> done) {
        this.coordinator = coordinator;
        this.node = coordinator.node;
        this.loop = loop;
        this.command = command;
        this.request = Objects.requireNonNull(command.transaction().idempotency());
        this.done = done;
    }

    /** Whether the error comes from an evaluation or a receipt, and not from an obstacle. */
    static boolean isResult(Outcome.NotApplied error) {
        return error.item() != null || error.reason() == Reason.IDEMPOTENCY_KEY_REUSED;
    }

    /** Whether a first try that included the claim must be repeated with a separate one. */
    static boolean needsSeparateClaim(Outcome outcome) {
        return outcome instanceof Outcome.NotApplied error && error.item() == null;
    }

    /** Thread-safe. */
    void start() {
        long nowMillis = Hlc.millis(node.hlc().current());
        if (Long.compareUnsigned(request.firstAttemptMillis(), nowMillis + MAX_AHEAD_MILLIS) > 0) {
            done.accept(new Outcome.NotApplied(
                            Reason.INVALID_PARAMETER,
                            false,
                            "the time of the first attempt is " + Instant.ofEpochMilli(request.firstAttemptMillis())
                                    + ", but must be at most a minute after the cluster's time, "
                                    + Instant.ofEpochMilli(nowMillis))
                    .unsettled());
        } else if (!command.transaction().hasCallersKey()) {
            coordinator.execute(command, outcome -> done.accept(unlessExpired(outcome)));
        } else if (!loop.offer(this::claimAndRun)) {
            done.accept(command.refusedEarly(coordinator.overloaded()));
        }
    }

    private static Outcome unlessExpired(Outcome outcome) {
        return outcome instanceof Outcome.NotApplied error && error.reason() == Reason.IDEMPOTENCY_KEY_EXPIRED
                ? error.unsettled()
                : outcome;
    }

    private void claimAndRun() {
        Ring ring = node.rings().current();
        if (!coordinator.node.transactions().mayHaveReceipts()
                && (ring.isReadOnly() || ring.link().isSecondary())) {
            // It is refused, and must not start Raft in this cluster.
            run(command.transaction(), outcome -> done.accept(settle(outcome, true)));
            return;
        }
        int partition = ring.partitionOf(request.nameBytes());
        int home = ring.partitionOf(command.key().bytes());
        if (ring.level().hasSharedLogs() && ring.log(partition).equals(ring.log(home))) {
            runWithClaim(partition);
        } else {
            new Claim(partition).send();
        }
    }

    /** <b>Must</b>: only a separate claim decides a refusal. The request may have had another form, or the leader a successor. */
    private void runWithClaim(int partition) {
        run(command.transaction().ifNew(Transaction.IfNew.CLAIM_AND_APPLY), outcome -> {
            if (needsSeparateClaim(outcome)) {
                loop.post(() -> new Claim(partition).send());
            } else {
                done.accept(outcome);
            }
        });
    }

    private final class Claim {
        private final int partition;
        private final RequestForm form = new RequestForm(command.transaction());
        private final TxnStep step;

        /** Leaves time to look for a receipt. */
        private final long deadlineNanos;

        Claim(int partition) {
            this.partition = partition;
            this.step = TxnStep.newBuilder()
                    .setClaim(TxnClaimRequest.newBuilder()
                            .setKey(UnsafeByteOperations.unsafeWrap(
                                    InternalKeys.claim(partition, request).bytes()))
                            .setClaim(form.claim())
                            .setFirstAttemptMillis(request.firstAttemptMillis())
                            .setStoresValues(!command.transaction().onlyDeletes()))
                    .build();
            long endNanos = command.request().deadlineNanos();
            this.deadlineNanos = endNanos - (endNanos - node.clock().nanos()) / 4;
        }

        void send() {
            coordinator.node.transactions().send(partition, step, loop, deadlineNanos, this::onResult);
        }

        private void onResult(TxnStepResult result) {
            long retryNanos = node.settings().retryAfterNanos();
            Status status = result.getStatus();
            if (status == Status.DONE && result.hasEarlier()) {
                repeat(result.getEarlier());
            } else if (status == Status.DONE && result.getUnclaimed() != Status.STATUS_UNSPECIFIED) {
                replayOr(error(result.getUnclaimed()), true);
            } else if (status == Status.DONE) {
                runAs(form.claim(), true);
            } else if (status != Status.NO_QUORUM
                    && status != Status.TOO_FEW_REPLICAS
                    && deadlineNanos - node.clock().nanos() > retryNanos) {
                loop.schedule(retryNanos, this::send);
            } else {
                replayOr(error(status), false);
            }
        }

        private Outcome.NotApplied error(Status status) {
            return LeaderErrors.of(node, partition, "another node", LeaderRefusal.of(status));
        }

        private void repeat(TxnClaim earlier) {
            if (form.isSameRequest(earlier)) {
                runAs(earlier, false);
            } else {
                done.accept(Outcome.NotApplied.reusedKey(request.name()));
            }
        }

        private void runAs(TxnClaim first, boolean isFirstAttempt) {
            Transaction txn = form.as(first);
            run(txn, outcome -> {
                if (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.NOT_LEADER) {
                    replayOr(txn, error, found -> done.accept(settle(form.outcomeOf(first, found), isFirstAttempt)));
                } else {
                    done.accept(settle(form.outcomeOf(first, outcome), isFirstAttempt));
                }
            });
        }

        /** A receipt can exist without a claim: an earlier release wrote it, or the claim has expired first. */
        private void replayOr(Outcome.NotApplied error, boolean hasNoClaim) {
            replayOr(command.transaction(), error, found -> {
                // Without its claim, another form of the request looks like a different one.
                boolean undecided = found instanceof Outcome.NotApplied refused
                        && refused.item() == null
                        && (!hasNoClaim || refused.reason() == Reason.IDEMPOTENCY_KEY_REUSED);
                done.accept(undecided ? error.unsettled() : settle(found, true));
            });
        }

        private void replayOr(Transaction txn, Outcome.NotApplied error, Consumer<Outcome> then) {
            coordinator.execute(
                    new Command.Txn(
                            txn.ifNew(Transaction.IfNew.REFUSE),
                            command.request().forwardingToLeader()),
                    outcome -> then.accept(
                            outcome instanceof Outcome.NotApplied refused && !isResult(refused)
                                    ? error.with(refused.receipt())
                                    : outcome));
        }
    }

    private void run(Transaction txn, Consumer<Outcome> then) {
        coordinator.execute(new Command.Txn(txn, command.request()), then);
    }

    /** <b>Must</b>: an obstacle means "not applied" only if there is no receipt, and no earlier attempt can still get one. */
    private static Outcome settle(Outcome outcome, boolean isFirstAttempt) {
        if (!(outcome instanceof Outcome.NotApplied error) || isResult(error)) {
            return outcome;
        }
        boolean settled = error.receipt() == Outcome.ReceiptState.ABSENT
                && error.reason() != Reason.IDEMPOTENCY_KEY_EXPIRED
                && (isFirstAttempt || LASTING.contains(error.reason()));
        return settled ? error : error.unsettled();
    }
}
