package io.kvcluster.node.access;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A caller of a node that has a security volume. */
final class CheckedCaller extends Caller {
    private static final byte[] NO_KEY = {};
    private static final String ANONYMOUS = "anonymous";
    private static final Outcome.NotApplied OVERLOADED =
            new Outcome.NotApplied(Reason.OVERLOADED, true, "this node has too many tokens to verify; try again later");

    private record Resolved(Policy policy, Credential credential, Principal principal) {}

    private final Authenticator authenticator;
    private final String address;
    private final boolean tls;
    private final boolean verifierWasFull;
    private volatile Credential credential;
    private volatile @Nullable Resolved resolved;

    CheckedCaller(Authenticator authenticator, Credential credential, Evidence evidence, boolean verifierWasFull) {
        this.authenticator = authenticator;
        this.credential = credential;
        this.address = evidence.address();
        this.tls = evidence.tls();
        this.verifierWasFull = verifierWasFull;
    }

    @Override
    public Outcome.@Nullable NotApplied check(Requirement requirement, String operation) {
        return switch (requirement) {
            case ANONYMOUS -> null;
            case IDENTITY -> authorize(Need.RULE, NO_KEY, operation, true);
            // In Permissive mode the request proceeds, and the check of its key records it.
            case KEYS -> authorize(Need.RULE, NO_KEY, operation, false);
            case REPLICATE -> authorize(Need.REPLICATE, NO_KEY, operation, true);
            case ADMIN -> authorizeAudited(Need.ADMIN, NO_KEY, operation);
        };
    }

    @Override
    Outcome.@Nullable NotApplied authorizeAudited(Need need, byte[] prefix, String operation) {
        Outcome.NotApplied denial = authorize(need, prefix, operation, true);
        if (denial == null) {
            authenticator.audit.adminCall(identity(principal(authenticator.policy())), address, need, operation);
        }
        return denial;
    }

    @Override
    Outcome.@Nullable NotApplied authorize(Need need, byte[] prefix, String operation, boolean recordIfServed) {
        Policy policy = authenticator.policy();
        if (policy.isDisabled()) {
            return null;
        }
        Principal principal = principal(policy);
        Outcome.NotApplied denial = denial(principal, need, prefix);
        if (denial == null) {
            return null;
        }
        if (denial.reason() != Reason.OVERLOADED && (policy.isEnforced() || recordIfServed)) {
            authenticator.audit.rejected(
                    denial.reason(), policy.isEnforced(), identity(principal), address, need.permission, operation);
        }
        return policy.isEnforced() ? denial : null;
    }

    private Outcome.@Nullable NotApplied denial(Principal principal, Need need, byte[] prefix) {
        return switch (principal) {
            case Principal.Unknown unknown ->
                verifierWasFull ? OVERLOADED : new Outcome.NotApplied(unknown.reason(), false, unknown.problem());
            case Principal.Known known
            when expiresWithin(known, Duration.ZERO) ->
                new Outcome.NotApplied(
                        Reason.UNAUTHENTICATED,
                        false,
                        "the " + (credential instanceof Credential.Certificate ? "client certificate" : "token")
                                + " of " + known.identity() + " expired at "
                                + Instant.ofEpochMilli(known.expiresAtMillis())
                                + "; reload it from its file, or renew it");
            case Principal.Known known -> {
                Grants grants = known.grants();
                yield grants != null && grants.allow(need, prefix)
                        ? null
                        : Outcome.NotApplied.forbidden(
                                known.identity() + " " + (grants == null ? Need.RULE : need).problem
                                        + "; grant it in spec.security.access" + patternHint(grants, known.identity()),
                                new Outcome.MissingPermission(known.identity(), need.permission));
            }
        };
    }

    private static String patternHint(@Nullable Grants grants, String identity) {
        if (grants == null) {
            return identity.startsWith(Policy.CERTIFICATE) ? ", where common names have no wildcards" : "";
        }
        return grants.resemblesPattern()
                ? ", where prefixes are literal and have no wildcards: write orders/ instead of orders/*"
                : "";
    }

    @Override
    public boolean isAdmitted() {
        Policy policy = authenticator.policy();
        return !policy.isEnforced() || denial(principal(policy), Need.RULE, NO_KEY) == null;
    }

    @Override
    public boolean mayRunScripts() {
        Policy policy = authenticator.policy();
        if (policy.isDisabled()) {
            return false;
        }
        Principal principal = principal(policy);
        Outcome.NotApplied denial = denial(principal, Need.SCRIPT, NO_KEY);
        if (denial != null && policy.isEnforced()) {
            authenticator.audit.rejected(
                    denial.reason(), true, identity(principal), address, Need.SCRIPT.permission, "script");
        }
        return denial == null;
    }

    @Override
    boolean allows(Need need, byte[] prefix) {
        Policy policy = authenticator.policy();
        return !policy.isEnforced() || denial(principal(policy), need, prefix) == null;
    }

    @Override
    boolean isKnownButCannotRead(byte[] key) {
        Policy policy = authenticator.policy();
        if (policy.isDisabled()) {
            return false;
        }
        Principal principal = principal(policy);
        return denial(principal, Need.RULE, NO_KEY) == null && denial(principal, Need.READ, key) != null;
    }

    @Override
    String identity() {
        Policy policy = authenticator.policy();
        return !policy.isDisabled() && principal(policy) instanceof Principal.Known known ? known.identity() : "";
    }

    @Override
    boolean isEnforced() {
        return authenticator.policy().isEnforced();
    }

    @Override
    public boolean expiresWithin(Duration time) {
        Policy policy = authenticator.policy();
        return !policy.isDisabled() && principal(policy) instanceof Principal.Known known && expiresWithin(known, time);
    }

    private boolean expiresWithin(Principal.Known known, Duration time) {
        return known.expiresAtMillis() != Principal.Known.NEVER
                && known.expiresAtMillis() - authenticator.clock.wallMillis() <= time.toMillis();
    }

    @Override
    public Runnable monitor(Runnable recheck) {
        return authenticator.monitor(this, recheck);
    }

    void verifyAgain(Function<Token, Credential> verify) {
        if (credential instanceof Credential.UnverifiedToken unverified) {
            credential = verify.apply(unverified.token());
        }
    }

    @SuppressWarnings("ReferenceEquality") // an identical credential and policy prove that the result is current
    private Principal principal(Policy policy) {
        Resolved last = resolved;
        Credential current = credential;
        if (last == null || last.policy() != policy || last.credential() != current) {
            last = new Resolved(policy, current, policy.resolve(current, tls));
            resolved = last;
        }
        return last.principal();
    }

    private static String identity(Principal principal) {
        return principal instanceof Principal.Known known ? known.identity() : ANONYMOUS;
    }
}
