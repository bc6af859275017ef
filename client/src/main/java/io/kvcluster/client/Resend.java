package io.kvcluster.client;

import java.util.Optional;

/** What the client does after a put or a delete has had an unknown outcome. Set it through {@link RequestOptions}. */
public sealed interface Resend {
    /** The default: the client reports the unknown outcome. */
    record Never() implements Resend {}

    /**
     * See {@link RequestOptions#idempotent(String)}.
     *
     * @param key empty if the client chooses it
     */
    record Idempotent(Optional<String> key) implements Resend {
        public Idempotent {
            if (key.filter(given -> !given.matches("[!-~]{1,64}")).isPresent()) {
                throw new IllegalArgumentException("the idempotency key is '" + key.get()
                        + "', but must be 1 to 64 printable ASCII characters without spaces, such as a UUID");
            }
        }
    }

    /** See {@link RequestOptions#atLeastOnce}. */
    record AtLeastOnce() implements Resend {}
}
