package io.kvcluster.node.redis;

import io.kvcluster.node.version.Hlc;

/** The four ways to give an expiry, named after the options of SET. */
enum Timing {
    EX(1_000, false),
    PX(1, false),
    EXAT(1_000, true),
    PXAT(1, true);

    private final int unitMillis;
    final boolean absolute;

    Timing(int unitMillis, boolean absolute) {
        this.unitMillis = unitMillis;
        this.absolute = absolute;
    }

    /** The result may be in the past, or negative. It is at most the latest time that a record can hold, in the year 6429. */
    long toUnixMillis(Invocation call, long amount, long nowMillis) {
        try {
            return Math.min(
                    Math.addExact(Math.multiplyExact(amount, unitMillis), absolute ? 0 : nowMillis), Hlc.MAX_MILLIS);
        } catch (ArithmeticException overflow) {
            throw invalid(call);
        }
    }

    long fromUnixMillis(long millis, long nowMillis) {
        return (Math.max(0, absolute ? millis : millis - nowMillis) + unitMillis / 2) / unitMillis;
    }

    static ReplyException invalid(Invocation call) {
        return new ReplyException(
                "ERR invalid expire time in '" + call.command().name() + "' command");
    }
}
