package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.WriteOutcome;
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
        return client.txn(txn, options.idempotent(idempotency.ofTransaction()));
    }

    /** Describes a successful transaction, with the expiry time of its last result. */
    ObjectNode json(TxnOutcome.Applied applied) {
        ObjectNode json = Outcomes.json(key, asWrite(applied));
        json.remove("context");
        applied.results().getLast().expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
        return json;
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
                        "conditions[" + index + "] is not met; its key has "
                                + (version == 0 ? "no value" : "version " + Long.toUnsignedString(version)),
                        false);
                output.result(Outcomes.json(key, failure).put("index", index).put("version", version), _ -> {});
                if (output.isHumanReadable()) {
                    Outcomes.printError(output, operation, key, failure);
                }
                yield exitCodes.negative();
            }
            case TxnOutcome.NotApplied(String reason, String message, boolean retryable, var _) -> {
                Outcomes.print(output, operation, key, new WriteOutcome.NotApplied(reason, message, retryable));
                yield reason.equals(Reason.INTEGER_OUT_OF_RANGE.name()) ? exitCodes.negative() : ExitCode.FAILED;
            }
            case TxnOutcome.Unknown(String reason, String message) -> {
                WriteOutcome.Unknown unknown = new WriteOutcome.Unknown(reason, message);
                output.result(Outcomes.json(key, unknown).put("idempotencyKey", idempotency.ofTransaction()), _ -> {});
                if (output.isHumanReadable()) {
                    Outcomes.printUnknown(
                            output,
                            operation,
                            key,
                            unknown,
                            "To apply it exactly once, repeat the command within 10 minutes with --idempotency-key="
                                    + idempotency.ofTransaction());
                }
                yield ExitCode.UNKNOWN;
            }
        };
    }
}
