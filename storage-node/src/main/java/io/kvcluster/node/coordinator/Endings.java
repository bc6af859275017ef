package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import java.util.function.Consumer;

/** The steps between the outcome of a protocol and the response of an {@link Execution}. Each wraps the next one. */
final class Endings {
    private Endings() {}

    /** Holds the success of a write until the linked cluster has confirmed its record. */
    static Consumer<Outcome> afterReplication(
            Coordinator coordinator, Command write, KeyRecord record, Loop loop, Consumer<Outcome> next) {
        return outcome -> {
            if (outcome instanceof Outcome.Applied) {
                coordinator.link.replicate(
                        write.key(),
                        record,
                        loop,
                        write.request().deadlineNanos(),
                        failure -> next.accept(failure == null ? outcome : failure));
            } else {
                next.accept(outcome);
            }
        };
    }

    /** Holds the success of a transaction until the linked cluster has confirmed all its keys. */
    static Consumer<Outcome> afterReplication(
            Coordinator coordinator, Command.Txn txn, Loop loop, Consumer<Outcome> next) {
        return outcome -> new SynchronousTransaction(
                        coordinator, txn, loop, unconfirmed -> next.accept(unconfirmed == null ? outcome : unconfirmed))
                .start();
    }

    /** Holds the success of a write until the barrier has opened. */
    static Consumer<Outcome> afterBarrier(
            WriteBarrier barrier, int partition, Loop loop, long deadlineNanos, Consumer<Outcome> next) {
        return outcome -> barrier.await(
                partition,
                loop,
                deadlineNanos,
                open -> next.accept(
                        open
                                ? outcome
                                : Outcome.Unknown.of(
                                        Reason.TIMEOUT,
                                        "the partition's replicas stopped responding before the write was acknowledged",
                                        true)));
    }

    /** For a write that is refused, but looks for its receipt first. Only a replayed result replaces the refusal. */
    static Consumer<Outcome> refusingUnlessReplayed(Outcome.NotApplied refusal, Consumer<Outcome> next) {
        return outcome -> next.accept(
                outcome instanceof Outcome.NotApplied error && !KeyedRequest.isResult(error)
                        ? refusal.with(error.receipt())
                        : outcome);
    }

    /** For a write that an earlier attempt may have applied. */
    static Consumer<Outcome> replacingRefusal(Outcome unknown, Consumer<Outcome> next) {
        return outcome -> next.accept(outcome instanceof Outcome.NotApplied ? unknown : outcome);
    }
}
