package io.kvcluster.client;

import io.kvcluster.security.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the token of each call. A client's file can change before a node has loaded the new token, so a channel whose
 * node refuses that token uses a previous one, and tries the new one again at intervals. Thread-safe.
 */
final class TokenRotation {
    /** How long a channel avoids the current token after a refusal. It exceeds the longest backoff of a retry. */
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The same for a previous token. It is longer, so that the retries end if every token is refused. */
    private static final long PREVIOUS_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Previous tokens are forgotten after this time without use. They must not undo a later revocation. */
    static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int MAX_PREVIOUS = 3;

    private final LongSupplier nanoTime;
    private final AtomicLong switches = new AtomicLong();

    /** Newest first. Empty if the client has no token. */
    private volatile List<String> tokens;

    private long neededAtNanos;
    private long renewedAtNanos;
    private boolean previousInUse;

    TokenRotation(Optional<Token> token, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.tokens = token.map(Token::reveal).stream().toList();
        this.renewedAtNanos = nanoTime.getAsLong();
    }

    /** @param keepPrevious whether the previous tokens may still be sent */
    synchronized void replace(Optional<Token> token, boolean keepPrevious) {
        List<String> next = new ArrayList<>(token.map(Token::reveal).stream().toList());
        if (keepPrevious && token.isPresent()) {
            forgetUnused();
            next.addAll(tokens);
        }
        tokens = next.stream().distinct().limit(1 + MAX_PREVIOUS).toList();
        neededAtNanos = nanoTime.getAsLong();
    }

    /** Increases whenever a refusal makes a channel select another token. */
    long switches() {
        return switches.get();
    }

    /**
     * Returns whether the sessions are due to be replaced. A session keeps its token, and its requests would fail when the
     * node stops accepting that token.
     */
    synchronized boolean beginSessionRenewal() {
        long now = nanoTime.getAsLong();
        if (!previousInUse || now - renewedAtNanos < RETRY_NANOS) {
            return false;
        }
        previousInUse = false;
        renewedAtNanos = now;
        return true;
    }

    private void forgetUnused() {
        if (tokens.size() > 1 && nanoTime.getAsLong() - neededAtNanos >= UNUSED_NANOS) {
            tokens = List.of(tokens.getFirst());
        }
    }

    /** The selection for one channel. Nodes load a new token at different times. */
    final class Selector {
        private final Map<String, Long> refusedAtNanos = new HashMap<>();

        /** Returns null if the client has no token. */
        @Nullable String next() {
            List<String> known = tokens;
            if (known.size() <= 1) {
                return known.isEmpty() ? null : known.getFirst();
            }
            synchronized (TokenRotation.this) {
                String token = select();
                if (token != null && !token.equals(tokens.getFirst())) {
                    previousInUse = true;
                    neededAtNanos = nanoTime.getAsLong();
                }
                return token;
            }
        }

        /** Must be called before the refusal is reported, because {@link #switches} makes it retryable. */
        void onRefused(String token) {
            synchronized (TokenRotation.this) {
                refusedAtNanos.put(token, nanoTime.getAsLong());
                refusedAtNanos.keySet().retainAll(tokens);
                if (!token.equals(select())) {
                    switches.incrementAndGet();
                }
            }
        }

        /** Returns the newest token that was not refused recently, and otherwise the current one. */
        private @Nullable String select() {
            forgetUnused();
            long now = nanoTime.getAsLong();
            for (int i = 0; i < tokens.size(); i++) {
                Long refused = refusedAtNanos.get(tokens.get(i));
                if (refused == null || now - refused >= (i == 0 ? RETRY_NANOS : PREVIOUS_RETRY_NANOS)) {
                    return tokens.get(i);
                }
            }
            return tokens.isEmpty() ? null : tokens.getFirst();
        }
    }
}
