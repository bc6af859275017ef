package io.kvcluster.node.access;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.security.SecurityVolume;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Creates the callers of a node that has a policy, and rechecks their open streams. Thread-safe. */
final class Authenticator implements AccessControl {
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

    private static final class OpenStream {
        final CheckedCaller caller;
        final Runnable recheck;

        OpenStream(CheckedCaller caller, Runnable recheck) {
            this.caller = caller;
            this.recheck = recheck;
        }
    }

    final Clock clock;
    final AuditLog audit;
    private final TokenVerifier verifier;
    private final Loop loop;
    /** Confined to the loop. The limits on sessions and watches bound its size. */
    private final Set<OpenStream> streams = new LinkedHashSet<>();

    private volatile Policy policy;
    private boolean rechecking;

    Authenticator(Policy first, Environment.Worker worker, Clock clock, Loop loop, AuditLog audit) {
        this.policy = first;
        this.verifier = new TokenVerifier(worker, clock);
        this.clock = clock;
        this.loop = loop;
        this.audit = audit;
    }

    Policy policy() {
        return policy;
    }

    void adopt(SecurityVolume volume) {
        Policy next = new Policy(volume, clock);
        policy = next;
        loop.post(() -> {
            // A stream may have been opened before the signing keys arrived, or while clientAuth was Disabled.
            streams.forEach(
                    stream -> stream.caller.verifyAgain(token -> verifier.verifyNow(token, next.signingKeys())));
            streams.forEach(stream -> stream.recheck.run());
        });
    }

    @Override
    public void authenticate(Evidence evidence, Consumer<Caller> done) {
        Policy current = policy;
        Credential credential = Credential.of(evidence);
        if (current.isDisabled()
                || !current.acceptsTransport(evidence.tls())
                || !(credential instanceof Credential.UnverifiedToken unverified)) {
            done.accept(new CheckedCaller(this, credential, evidence, false));
        } else if (!verifier.verify(
                unverified.token(),
                current.signingKeys(),
                result -> done.accept(new CheckedCaller(this, result, evidence, false)))) {
            done.accept(new CheckedCaller(this, credential, evidence, true));
        }
    }

    /** Returns a task that ends the monitoring. */
    Runnable monitor(CheckedCaller caller, Runnable recheck) {
        OpenStream stream = new OpenStream(caller, recheck);
        loop.post(() -> {
            streams.add(stream);
            if (!rechecking) {
                rechecking = true;
                loop.schedule(RECHECK_INTERVAL.toNanos(), this::recheck);
            }
        });
        return () -> loop.post(() -> streams.remove(stream));
    }

    private void recheck() {
        streams.forEach(stream -> stream.recheck.run());
        rechecking = !streams.isEmpty();
        if (rechecking) {
            loop.schedule(RECHECK_INTERVAL.toNanos(), this::recheck);
        }
    }
}
