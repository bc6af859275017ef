package io.kvcluster.client;

import java.time.Instant;
import java.util.Optional;

/** What the client does after a put or a delete has had an unknown outcome. Set it through {@link RequestOptions}. */
public sealed interface Resend {
    /** The default: the client reports the unknown outcome. */
    record Never() implements Resend {}

    /**
     * See {@link RequestOptions#idempotent(String)}.
     *
     * @param key empty if the client chooses it
     * @param isNew no earlier call had the key
     * @param firstAttempt when the first call with the key started, if the caller knows that
     */
    record Idempotent(Optional<String> key, boolean isNew, Optional<Instant> firstAttempt) implements Resend {
        /** An earlier call may have had a caller's key. */
        public Idempotent(Optional<String> key) {
            this(key, key.isEmpty(), Optional.empty());
        }

        public Idempotent {
            if (key.filter(given -> !given.matches("[!-~]{1,255}|\"[!-~]{1,255}\""))
                    .isPresent()) {
                throw new IllegalArgumentException("the idempotency key is '" + key.get()
                        + "', but must be 1 to 255 printable ASCII characters without spaces, such as a UUID");
            }
        }
    }

    /** See {@link RequestOptions#atLeastOnce}. */
    record AtLeastOnce() implements Resend {}
}
