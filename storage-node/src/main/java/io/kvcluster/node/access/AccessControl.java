package io.kvcluster.node.access;

import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.security.Token;
import java.util.function.Consumer;

/** Authenticates the callers of the client ports. Thread-safe. */
public interface AccessControl {
    /** For a node without a security volume. */
    AccessControl NONE = (_, done) -> done.accept(Caller.unchecked());

    /**
     * Calls {@code done} once: before returning, or on another thread if a signature must be verified. A failed
     * authentication yields a caller whose checks fail.
     */
    void authenticate(Evidence evidence, Consumer<Caller> done);

    /**
     * Follows the node's security volume.
     *
     * @param loop rechecks open streams; not a core loop, because it may verify signatures
     */
    static AccessControl start(NodeSecurity security, Environment environment, Loop loop, AuditLog audit) {
        if (security.current().isEmpty()) {
            return NONE;
        }
        Policy first = new Policy(security.current().orElseThrow(), environment.clock());
        Authenticator authenticator = authenticator(first, environment, loop, audit);
        security.listen(authenticator::adopt);
        return authenticator;
    }

    /** For a standalone node, which admits the holders of one token. */
    static AccessControl requiring(Token token, Environment environment, Loop loop, AuditLog audit) {
        return authenticator(Policy.standalone(token, environment.clock()), environment, loop, audit);
    }

    private static Authenticator authenticator(Policy first, Environment environment, Loop loop, AuditLog audit) {
        return new Authenticator(
                first,
                environment.newWorker("token-verifier", 1, TokenVerifier.QUEUED_TOKENS),
                environment.clock(),
                loop,
                audit);
    }
}
