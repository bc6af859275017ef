package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.redis.RedisStats;

/** An encoded reply, and what it says about its command. */
record Response(byte[] bytes, RedisStats.Result result) {
    /** For a command that has run. A script can return any error text, including those of {@link Errors}. */
    static Response of(byte[] reply) {
        return new Response(
                reply, reply.length > 0 && reply[0] == '-' ? RedisStats.Result.ERROR : RedisStats.Result.OK);
    }

    /** Whether its command may be repeated or applied later, so that the commands behind it would overtake it. */
    boolean stopsLaterCommands() {
        return result == RedisStats.Result.NOT_APPLIED || result == RedisStats.Result.UNKNOWN;
    }
}
