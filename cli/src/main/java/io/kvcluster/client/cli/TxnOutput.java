package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.ClientReason;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.proto.kv.Reason;

/**
 * Prints the outcome of a transaction, which messages identify by its first key.
 *
 * @param operation precedes the key in messages, such as "put of"
 */
record TxnOutput(
        Output output, String operation, ByteString key, ExitCodeOption exitCodes, IdempotencyOption idempotency) {
    TxnOutcome send(KvClient client, Txn txn, RequestOptions options) {
        return client.txn(txn, idempotency.applyToTransaction(options));
    }

    /** Describes a successful transaction, with the expiry time of its last result. */
    ObjectNode json(TxnOutcome.Applied applied) {
        ObjectNode json = Outcomes.json(key, asWrite(applied));
        json.remove("context");
        applied.results().getLast().expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
        return Outcomes.noteReplay(output, applied.replayed(), json);
    }

    static WriteOutcome.Applied asWrite(TxnOutcome.Applied applied) {
        return new WriteOutcome.Applied(applied.version(), ByteString.EMPTY, applied.servedBy());
    }

    /** Prints any outcome but {@code Applied}, and returns the exit code. */
    int printFailure(TxnOutcome outcome) {
        return switch (outcome) {
            case TxnOutcome.Applied _ -> throw new IllegalArgumentException("not a failure");
            case TxnOutcome.Mismatch(int index, long version) -> {
                WriteOutcome failure = new WriteOutcome.NotApplied(
                        Reason.CONDITION_FAILED.name(),
                        "conditions[" + index + "] is not met; the key has "
                                + (version == 0 ? "no value" : "version " + Long.toUnsignedString(version)),
                        false);
                print(
                        outcome,
                        failure,
                        Outcomes.json(key, failure).put("index", index).put("version", version));
                yield exitCodes.negative();
            }
            case TxnOutcome.NotApplied error -> {
                WriteOutcome failure = new WriteOutcome.NotApplied(error.reason(), error.message(), error.retryable());
                ObjectNode json = Outcomes.json(key, failure);
                error.index().ifPresent(index -> json.put("index", index));
                error.expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
                print(outcome, failure, json);
                yield error.reason().equals(Reason.INTEGER_OUT_OF_RANGE.name())
                                || error.reason().equals(ClientReason.LOCK_LOST.name())
                        ? exitCodes.negative()
                        : ExitCode.FAILED;
            }
            case TxnOutcome.Unknown(String reason, String message) -> {
                WriteOutcome.Unknown unknown = new WriteOutcome.Unknown(reason, message);
                ObjectNode json = Outcomes.json(key, unknown).put("idempotencyKey", idempotency.ofTransaction());
                idempotency.firstAttempt().ifPresent(time -> json.put("firstAttempt", time.toString()));
                output.result(json, _ -> {});
                if (output.isHumanReadable()) {
                    Outcomes.printUnknown(output, operation, key, unknown, advice(reason));
                }
                yield ExitCode.UNKNOWN;
            }
        };
    }

    private void print(TxnOutcome outcome, WriteOutcome failure, ObjectNode json) {
        output.result(Outcomes.noteReplay(output, outcome.replayed(), json), _ -> {});
        if (output.isHumanReadable()) {
            Outcomes.printError(output, operation, key, failure);
        }
    }

    private String advice(String reason) {
        if (reason.equals(Reason.IDEMPOTENCY_KEY_EXPIRED.name())) {
            return "Check with: kv get -c quorum " + KeyText.argument(key);
        }
        if (reason.equals(Reason.INVALID_PARAMETER.name())) {
            return "Correct --first-attempt or this machine's clock, and repeat the command";
        }
        return "To apply it exactly once, repeat the command with "
                + idempotency
                        .firstAttempt()
                        .map(time -> "--first-attempt=" + time + " ")
                        .orElse("")
                + "--idempotency-key=" + idempotency.ofTransaction();
    }
}
