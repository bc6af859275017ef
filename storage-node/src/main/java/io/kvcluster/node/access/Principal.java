package io.kvcluster.node.access;

import io.kvcluster.node.command.Reason;
import org.jspecify.annotations.Nullable;

/** What a {@link Credential} means under one {@link Policy}. */
sealed interface Principal {
    /** @param problem names the cause and the fix */
    record Unknown(Reason reason, String problem) implements Principal {
        Unknown(String problem) {
            this(Reason.UNAUTHENTICATED, problem);
        }
    }

    /**
     * @param identity such as {@code user:importer}
     * @param grants null if no rule names the identity
     */
    record Known(String identity, @Nullable Grants grants, long expiresAtMillis) implements Principal {
        static final long NEVER = Long.MAX_VALUE;
    }
}
