package io.kvcluster.node.access;

import io.kvcluster.node.command.Outcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The sender of one request or stream. Every check uses the current rules and time. Thread-safe. */
public abstract sealed class Caller permits CheckedCaller, Caller.Unchecked {
    /** Returns the caller that may use all keys and endpoints, for a node without a security volume. */
    public static Caller unchecked() {
        return Unchecked.INSTANCE;
    }

    /**
     * Checks access to an endpoint, and records the result in the audit log.
     *
     * @param operation the method or route for the audit log; never text from the request
     * @return the error for the client, or null if the request may proceed
     */
    public abstract Outcome.@Nullable NotApplied check(Requirement requirement, String operation);

    /** Whether {@link #check} would pass for {@link Requirement#IDENTITY}. Records nothing. */
    public abstract boolean isAdmitted();

    /** Whether it has the permission Script. Unlike the others, that needs a valid credential in every mode. */
    public abstract boolean mayRunScripts();

    /** Always false if authentication is disabled. */
    public final boolean hasValidCredentials() {
        return !identity().isEmpty() && !expiresWithin(Duration.ZERO);
    }

    /** Returns true if the credential expires within the given time. */
    public abstract boolean expiresWithin(Duration time);

    /**
     * Runs {@code recheck} every second and after each change of the rules, on a thread that it must not block.
     *
     * @return a task that ends this, to run when the stream has ended
     */
    public abstract Runnable monitor(Runnable recheck);

    /** As {@link #check}, for a stream that is already open: records only a rejection that is enforced. */
    public final Outcome.@Nullable NotApplied recheck(String operation) {
        return authorize(Need.RULE, new byte[0], operation, false);
    }

    /** @param recordIfServed whether to record a rejection that Permissive does not enforce */
    abstract Outcome.@Nullable NotApplied authorize(Need need, byte[] prefix, String operation, boolean recordIfServed);

    /** As {@link #authorize}, but also records a permitted call in the audit log. */
    abstract Outcome.@Nullable NotApplied authorizeAudited(Need need, byte[] prefix, String operation);

    /** Whether {@link #authorize} would return null. */
    abstract boolean allows(Need need, byte[] prefix);

    /** Returns true if the caller has a rule, but no permission to read the key. */
    abstract boolean isKnownButCannotRead(byte[] key);

    abstract boolean isEnforced();

    /** Empty if the caller has none, or authentication is disabled. */
    abstract String identity();

    static final class Unchecked extends Caller {
        private static final Caller INSTANCE = new Unchecked();

        @Override
        public Outcome.@Nullable NotApplied check(Requirement requirement, String operation) {
            return null;
        }

        @Override
        public boolean isAdmitted() {
            return true;
        }

        @Override
        public boolean mayRunScripts() {
            return false;
        }

        @Override
        public boolean expiresWithin(Duration time) {
            return false;
        }

        @Override
        public Runnable monitor(Runnable recheck) {
            return () -> {};
        }

        @Override
        Outcome.@Nullable NotApplied authorize(Need need, byte[] prefix, String operation, boolean recordIfServed) {
            return null;
        }

        @Override
        Outcome.@Nullable NotApplied authorizeAudited(Need need, byte[] prefix, String operation) {
            return null;
        }

        @Override
        boolean allows(Need need, byte[] prefix) {
            return true;
        }

        @Override
        boolean isKnownButCannotRead(byte[] key) {
            return false;
        }

        @Override
        String identity() {
            return "";
        }

        @Override
        boolean isEnforced() {
            return false;
        }
    }
}
