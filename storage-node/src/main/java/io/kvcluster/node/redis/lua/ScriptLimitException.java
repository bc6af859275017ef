package io.kvcluster.node.redis.lua;

/** A script has exceeded a limit, was cancelled, or cannot run. The message continues the words "the script". */
public final class ScriptLimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ScriptLimitException(String message) {
        super(message, null, false, false);
    }
}
