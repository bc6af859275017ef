package io.kvcluster.client;

import java.util.concurrent.CompletableFuture;

/** Lets a rejected request find out whether new credentials make another attempt worthwhile. Thread-safe. */
interface CredentialChanges {
    CredentialChanges NONE = new CredentialChanges() {
        @Override
        public long generation() {
            return 0;
        }

        @Override
        public CompletableFuture<Boolean> changedSince(long generation) {
            return CompletableFuture.completedFuture(false);
        }
    };

    /** Increases after new credentials have taken effect, or a refused token was set aside. Read it before sending a request. */
    long generation();

    /** Checks for new credentials now. The future always completes normally. */
    CompletableFuture<Boolean> changedSince(long generation);
}
