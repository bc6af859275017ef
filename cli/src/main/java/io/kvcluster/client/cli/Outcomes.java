package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.ConditionalOutcome;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.Reading;
import io.kvcluster.client.ServedBy;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.records.Bytes;
import java.util.Base64;
import java.util.List;

/** Converts the outcome of a single operation to text, JSON and an exit code. */
final class Outcomes {
    private Outcomes() {}

    static int exitCode(Outcome outcome) {
        return switch (outcome) {
            case GetOutcome.Found _, WriteOutcome.Applied _ -> ExitCode.OK;
            case GetOutcome.NotFound _, GetOutcome.Failed _, WriteOutcome.NotApplied _ -> ExitCode.FAILED;
            case WriteOutcome.Unknown _ -> ExitCode.UNKNOWN;
        };
    }

    static ObjectNode json(ByteString key, Outcome outcome) {
        ObjectNode json = Output.object();
        KeyText.write(json, key);
        switch (outcome) {
            case GetOutcome.Found found -> {
                json.put("outcome", "found");
                KeyText.write(json, "value", "encoding", found.value());
                json.put("version", found.version()).put("context", base64(found.context()));
                siblings(json, found);
                served(json, found.servedBy());
            }
            case GetOutcome.NotFound(ByteString context) ->
                json.put("outcome", "not-found").put("context", base64(context));
            case GetOutcome.Failed(String reason, String message, boolean retryable) ->
                putFailure(json, "failed", reason, message).put("retryable", retryable);
            case WriteOutcome.Applied(long version, ByteString context, ServedBy servedBy) -> {
                json.put("outcome", "applied").put("version", version).put("context", base64(context));
                served(json, servedBy);
            }
            case WriteOutcome.NotApplied(String reason, String message, boolean retryable) ->
                putFailure(json, "not-applied", reason, message).put("retryable", retryable);
            case WriteOutcome.Unknown(String reason, String message) -> putFailure(json, "unknown", reason, message);
        }
        return json;
    }

    /** Prints the outcome of a conditional write and returns the exit code. */
    static int print(
            Output output,
            String operation,
            ByteString key,
            Condition condition,
            ConditionalOutcome outcome,
            ExitCodeOption exitCodes) {
        switch (outcome) {
            case ConditionalOutcome.Ended(WriteOutcome ended) -> {
                print(output, operation, key, ended);
                return exitCode(ended);
            }
            case ConditionalOutcome.Mismatch(long version) -> {
                ObjectNode json = Output.object();
                KeyText.write(json, key);
                json.put("outcome", "not-applied")
                        .put("reason", "VERSION_MISMATCH")
                        .put("version", version)
                        .put("retryable", false);
                output.result(noteReplay(output, outcome.replayed(), json), out -> {});
                if (output.isHumanReadable()) {
                    output.error(operation + " '" + KeyText.abbreviated(key) + "' was not applied: the key "
                            + (version == 0 ? "has no value" : "has version " + Long.toUnsignedString(version))
                            + " [VERSION_MISMATCH]");
                }
                explainRounding(output, condition, version);
                return exitCodes.negative();
            }
        }
    }

    /** Prints a hint if the expected version looks like the current version rounded to a double. */
    static void explainRounding(Output output, Condition condition, long version) {
        if (condition instanceof Condition.Version(long expected)
                && Math.abs(expected - version) <= Math.ulp((double) version)
                && isRounded(expected)) {
            output.error("version " + expected
                    + " looks like a rounded JSON number. Read .versionString instead of .version");
        }
    }

    /** Returns whether the version could be a double, printed exactly or with 17 significant digits. */
    private static boolean isRounded(long version) {
        return (long) (double) version == version || version % 10 == 0;
    }

    static ObjectNode json(ByteString key, Reading reading) {
        ObjectNode json = json(key, reading.outcome());
        KeyText.writeType(json, reading.valueType());
        reading.expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
        for (int i = 0; i < reading.siblingsExpireAt().size(); i++) {
            ObjectNode sibling = (ObjectNode) json.path("siblings").path(i);
            reading.siblingsExpireAt().get(i).ifPresent(time -> sibling.put("expiresAt", time.toString()));
        }
        return json;
    }

    /** Describes a value from a prefix read or a watch, which have no outcome and no serving node per key. */
    static ObjectNode item(ByteString key, Reading reading) {
        return json(key, reading).remove(List.of("outcome", "consistency", "node", "replicas"));
    }

    static void print(Output output, String operation, ByteString key, WriteOutcome outcome) {
        output.result(noteReplay(output, outcome.replayed(), json(key, outcome)), out -> {
            if (outcome instanceof WriteOutcome.Applied applied) {
                out.println(summary(operation, key, applied));
            }
        });
        if (output.isHumanReadable()) {
            printError(output, operation, key, outcome);
        }
    }

    /** Says on standard error, or in the returned JSON, that an outcome is a replay. */
    static ObjectNode noteReplay(Output output, boolean replayed, ObjectNode json) {
        if (replayed && output.isHumanReadable()) {
            output.error("replayed: this is the outcome of an earlier command with the same idempotency key");
        }
        return replayed ? json.put("replayed", true) : json;
    }

    static String summary(String operation, ByteString key, WriteOutcome.Applied applied) {
        return "%s '%s' applied: version %d, %s, %s, by %s"
                .formatted(
                        operation,
                        KeyText.of(key),
                        applied.version(),
                        applied.servedBy().level().label(),
                        Units.count(applied.servedBy().replicas(), "replica"),
                        applied.servedBy().node());
    }

    /** Prints the error and a remedy if the operation failed or found no value. */
    static void printError(Output output, String operation, ByteString key, Outcome outcome) {
        String name = KeyText.abbreviated(key);
        switch (outcome) {
            case GetOutcome.Found _, WriteOutcome.Applied _ -> {}
            case GetOutcome.NotFound _ -> output.error("key '" + name + "' has no value");
            case GetOutcome.Failed(String reason, String message, boolean retryable) ->
                output.error("could not read '" + name + "': " + message + " [" + reason + "]"
                        + Remedies.of(reason, retryable));
            case WriteOutcome.NotApplied(String reason, String message, boolean retryable) ->
                output.error(operation + " '" + name + "' was not applied: " + message + " [" + reason + "]"
                        + Remedies.of(reason, retryable));
            case WriteOutcome.Unknown unknown ->
                printUnknown(output, operation, key, unknown, "Check with: kv get -c quorum " + KeyText.argument(key));
        }
    }

    static void printUnknown(
            Output output, String operation, ByteString key, WriteOutcome.Unknown unknown, String advice) {
        output.error(operation + " '" + KeyText.abbreviated(key)
                + "' has an unknown outcome: it may have been applied, or may still be. Cause: " + unknown.message()
                + " ["
                + unknown.reason() + "]\n" + advice);
    }

    static byte[] bytes(String text, boolean base64) {
        if (!base64) {
            return ByteString.copyFromUtf8(text).toByteArray();
        }
        try {
            return Bytes.base64(text, "the argument").toByteArray();
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException(
                    "'" + KeyText.abbreviated(ByteString.copyFromUtf8(text)) + "' is not base64");
        }
    }

    private static void siblings(ObjectNode json, GetOutcome.Found found) {
        if (!found.siblings().isEmpty()) {
            ArrayNode siblings = json.putArray("siblings");
            for (GetOutcome.Sibling sibling : found.siblings()) {
                ObjectNode one = siblings.addObject();
                KeyText.write(one, "value", "encoding", sibling.value());
                one.put("version", sibling.version()).put("deleted", sibling.deleted());
            }
        }
    }

    private static void served(ObjectNode json, ServedBy by) {
        json.put("consistency", by.level().label()).put("node", by.node()).put("replicas", by.replicas());
    }

    private static ObjectNode putFailure(ObjectNode json, String outcome, String reason, String message) {
        return json.put("outcome", outcome).put("reason", reason).put("message", message);
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
