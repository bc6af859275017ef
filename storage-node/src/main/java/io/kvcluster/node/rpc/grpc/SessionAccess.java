package io.kvcluster.node.rpc.grpc;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.proto.kv.KvServiceGrpc;
import java.time.Duration;

/** Closes a session before its credential expires, and ends it after its access was revoked. Run it periodically. */
final class SessionAccess implements Runnable {
    static final Duration NOTICE = Duration.ofMinutes(1);

    private final Caller caller;
    private final ClientSession session;
    /** A client whose only credential is about to expire would otherwise reopen its session every second. */
    private final boolean getsNotice;

    private boolean denied;

    SessionAccess(Caller caller, ClientSession session) {
        this.caller = caller;
        this.session = session;
        this.getsNotice = !caller.expiresWithin(NOTICE);
    }

    @Override
    public void run() {
        Outcome.NotApplied denial =
                caller.recheck(KvServiceGrpc.getSessionMethod().getFullMethodName());
        if (denial != null && denied) {
            session.endIfIdle(Problem.of(denial));
        } else if (denial != null || caller.expiresWithin(getsNotice ? NOTICE : Duration.ZERO)) {
            // Requests in transit then get a definite response instead of a broken stream.
            session.close();
        }
        denied = denial != null;
    }
}
