package io.kvcluster.node.redis;

import org.jspecify.annotations.Nullable;

/** Ends a command with an error reply. The command must not have changed anything. */
public final class ReplyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String text;
    private final Refusals.@Nullable Cause refusal;

    /** @param text starts with the error's prefix, such as {@code ERR} */
    public ReplyException(String text) {
        this(text, null);
    }

    /** @param refusal null if Redis would reply with an error too */
    public ReplyException(String text, Refusals.@Nullable Cause refusal) {
        super(text, null, false, false);
        this.text = text;
        this.refusal = refusal;
    }

    /** @param excess such as "the key has 5000 bytes" */
    public static ReplyException limit(String excess, long limit) {
        return new ReplyException("ERR " + excess + ", more than the limit of " + limit, Refusals.Cause.LIMIT);
    }

    public static ReplyException syntax() {
        return new ReplyException("ERR syntax error");
    }

    public static ReplyException arity(String command) {
        return new ReplyException("ERR wrong number of arguments for '" + command + "' command");
    }

    public String text() {
        return text;
    }

    public Refusals.@Nullable Cause refusal() {
        return refusal;
    }

    public Reply reply() {
        return new Reply.Error(text);
    }
}
