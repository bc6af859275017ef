package io.kvcluster.node.access;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.security.Token;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies ServiceAccount tokens on its own thread, so that unauthenticated callers cannot delay a core loop. Valid
 * tokens are cached. Thread-safe.
 */
final class TokenVerifier {
    /** A token has at most 6 KB. */
    static final int QUEUED_TOKENS = 512;
    /** An entry has less than 1 KB. */
    private static final int CACHED_TOKENS = 4_096;

    private final Environment.Worker worker;
    private final Clock clock;
    private final Cache<String, Credential.SignedToken> bySha256 =
            CacheBuilder.newBuilder().maximumSize(CACHED_TOKENS).build();

    TokenVerifier(Environment.Worker worker, Clock clock) {
        this.worker = worker;
        this.clock = clock;
    }

    /**
     * Calls {@code done} immediately if the token is cached, and otherwise on the verifier's thread.
     *
     * @return false, without calling {@code done}, if the queue is full
     */
    boolean verify(Token token, SigningKeys keys, Consumer<Credential> done) {
        Credential cached = cached(token, keys);
        if (cached != null) {
            done.accept(cached);
            return true;
        }
        return worker.offer(() -> done.accept(verifyNow(token, keys)));
    }

    /** Verifies on the calling thread. */
    Credential verifyNow(Token token, SigningKeys keys) {
        Credential cached = cached(token, keys);
        if (cached != null) {
            return cached;
        }
        Credential result = keys.verify(token, clock.wallMillis());
        if (result instanceof Credential.SignedToken signed) {
            bySha256.put(token.sha256(), signed);
        }
        return result;
    }

    private @Nullable Credential cached(Token token, SigningKeys keys) {
        Credential.SignedToken signed = bySha256.getIfPresent(token.sha256());
        return signed != null && keys.accept(signed) ? signed : null;
    }
}
