package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts failures to error replies.
 *
 * <p><b>Must</b>: an unknown outcome has the prefix UNKNOWN and no other. Clients resend a command after TRYAGAIN.
 */
final class Errors {
    static final Response OVERTAKING =
            encode("TRYAGAIN an earlier command that this one had to follow has failed; nothing was applied");
    static final Response NO_REQUEST_MEMORY =
            encode("TRYAGAIN OVERLOADED: this node has no memory for the command; nothing was applied");

    private Errors() {}

    static Response encode(String text) {
        RedisStats.Result result = text.startsWith("UNKNOWN ")
                ? RedisStats.Result.UNKNOWN
                : text.startsWith("TRYAGAIN ") || text.startsWith("LOADING ")
                        ? RedisStats.Result.NOT_APPLIED
                        : RedisStats.Result.ERROR;
        return new Response(new Reply.Error(text).encode(false), result);
    }

    static Response encode(Outcome failure) {
        return encode(text(failure));
    }

    static String text(Outcome failure) {
        return switch (failure) {
            case Outcome.NotApplied refused -> text(refused);
            case Outcome.Unknown unknown -> "UNKNOWN " + unknown.reason() + ": " + unknown.message();
            case Outcome.Applied _, Outcome.Read _, Outcome.Committed _ ->
                throw new IllegalArgumentException("not a failure");
        };
    }

    /** @throws ReplyException unless the refusal is null */
    static void check(Outcome.@Nullable NotApplied refusal) {
        if (refusal != null) {
            throw new ReplyException(text(refusal));
        }
    }

    /** A reply has no field for its effect, so the codes that do not imply it say it in words. */
    private static String text(Outcome.NotApplied refused) {
        String prefix = prefix(refused);
        return prefix + " " + refused.reason() + ": " + refused.message()
                + (prefix.equals("ERR") || prefix.equals("TRYAGAIN") ? "; nothing was applied" : "");
    }

    private static String prefix(Outcome.NotApplied refused) {
        return switch (refused.reason()) {
            case LOADING -> "LOADING";
            case READ_ONLY -> "READONLY";
            case DISK_FULL -> "OOM";
            case UNAUTHENTICATED, TLS_REQUIRED -> "NOAUTH";
            case FORBIDDEN -> "NOPERM";
            default -> refused.retryable() ? "TRYAGAIN" : "ERR";
        };
    }

    /** The outcome of a command that failed after some of its parts were applied. */
    static Outcome partlyApplied(Outcome failure) {
        return failure instanceof Outcome.NotApplied refused
                ? new Outcome.Unknown(
                        refused.reason(),
                        "the command was applied in part, and the next part failed: " + refused.message())
                : failure;
    }

    static boolean startsWith(byte[] bytes, byte[] prefix) {
        return Arrays.equals(bytes, 0, Math.min(bytes.length, prefix.length), prefix, 0, prefix.length);
    }
}
