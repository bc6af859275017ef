package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.ReplyException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The identity of one connection. */
final class Login {
    private static final String OPERATION = "redis";

    private final RespServices services;
    private final Scheduler loop;
    private final Evidence evidence;
    private final Runnable revoked;

    /** By the client certificate, if there is one. */
    private final Caller initial;

    private Caller caller;
    private @Nullable Runnable endMonitor;

    /** @param revoked runs when a credential that was accepted no longer is */
    Login(RespServices services, Scheduler loop, Evidence evidence, Runnable revoked) {
        this.services = services;
        this.loop = loop;
        this.evidence = evidence;
        this.revoked = revoked;
        // There is no signature to verify, so it completes at once.
        List<Caller> found = new ArrayList<>(1);
        services.access().authenticate(evidence, found::add);
        this.initial = found.getFirst();
        this.caller = initial;
    }

    Caller caller() {
        return caller;
    }

    /** @throws ReplyException unless the connection may run commands */
    void require() {
        Outcome.NotApplied denial = caller.check(Requirement.KEYS, OPERATION);
        if (denial != null) {
            boolean anonymous = denial.reason() == Reason.UNAUTHENTICATED
                    && caller.equals(initial)
                    && evidence.certificates().isEmpty();
            throw new ReplyException(
                    anonymous
                            ? "NOAUTH Authentication required. Send a token as the password, or use a client certificate."
                            : text(denial));
        }
        monitor();
    }

    private static String text(Outcome.NotApplied denial) {
        return denial.reason() == Reason.TLS_REQUIRED
                ? "NOAUTH TLS_REQUIRED: spec.security.clientAuth is Required, so the port accepts only TLS; use a rediss:// URL, or set spec.security.allowPlaintextTokens"
                : Errors.text(denial);
    }

    /** <b>Must</b>: a connection ends when its credential expires or is revoked. */
    private void monitor() {
        if (endMonitor == null && !loop.isClosed()) {
            Caller monitored = caller;
            endMonitor = monitored.monitor(() -> {
                if (monitored.recheck(OPERATION) != null) {
                    loop.post(() -> onRevoked(monitored));
                }
            });
        }
    }

    private void onRevoked(Caller monitored) {
        if (monitored.equals(caller)) {
            close();
            revoked.run();
        }
    }

    /** @param done receives null, or the error if the connection keeps its identity */
    void authenticate(byte[] token, Consumer<@Nullable String> done) {
        String header = "Bearer "
                + new String(
                        token,
                        0,
                        Math.min(token.length, RequestParser.UNAUTHENTICATED_BYTES),
                        StandardCharsets.ISO_8859_1);
        Evidence withToken = new Evidence(evidence.tls(), evidence.certificates(), header, evidence.address());
        services.access()
                .authenticate(
                        withToken,
                        candidate -> loop.post(() -> {
                            Outcome.NotApplied denial = candidate.check(Requirement.IDENTITY, OPERATION);
                            if (denial == null) {
                                close();
                                caller = candidate;
                                monitor();
                                done.accept(null);
                            } else {
                                done.accept(
                                        denial.reason() == Reason.UNAUTHENTICATED
                                                ? "WRONGPASS the password is not a valid token: " + denial.message()
                                                : text(denial));
                            }
                        }));
    }

    void reset() {
        close();
        caller = initial;
    }

    void close() {
        if (endMonitor != null) {
            endMonitor.run();
            endMonitor = null;
        }
    }
}
