package io.kvcluster.operator.observation;

import io.kvcluster.crd.Blocker;
import io.kvcluster.operator.observation.Check.Effect;
import java.util.Set;

/**
 * A blocked action or a warning, reported in status.blockedBy.
 *
 * @param name the check name shown in the status
 * @param object the affected object as Kind/name, or a spec field
 * @param message the cause
 * @param remedy the action that resolves it, in the imperative
 */
public record Wait(Check check, String name, String object, String message, String remedy) {
    /** Starts the remedy of a wait that ends by itself, for checks that also have causes that need attention. */
    public static final String NO_ACTION = "no action is needed: ";

    private static final Set<Check> ROUTINE_CHECKS =
            Set.of(Check.TEMPLATE_NOT_APPLIED, Check.POD_RESTARTING, Check.PREVIOUS_POD_CATCHING_UP, Check.STOPPED);

    public Wait(Check check, String object, String why, String remedy) {
        this(check, check.text(), object, why, remedy);
    }

    /** Creates the wait for a step that the API server rejected. */
    public static Wait ofFailedStep(String step, String object, String why, String remedy) {
        return new Wait(Check.STEP_FAILED, step + "Failed", object, why, remedy);
    }

    Wait withRemedy(String other) {
        return new Wait(check, name, object, message, other);
    }

    public boolean has(Effect effect) {
        return check.effect() == effect;
    }

    /** Returns whether this is a warning or a requested state, which blocks no work. */
    public boolean isNonBlocking() {
        return has(Effect.WARNING) || has(Effect.NONE);
    }

    /** Returns whether this wait occurs in a healthy cluster and needs no attention. Such a wait produces no event. */
    public boolean isRoutine() {
        return ROUTINE_CHECKS.contains(check) || remedy.startsWith(NO_ACTION);
    }

    /**
     * Returns whether an entry of an earlier status already reported this wait. A routine wait that now needs attention
     * counts as new, so that it gets its event.
     */
    public boolean wasReportedAs(Blocker earlier) {
        return matches(earlier)
                && (isRoutine() || !String.valueOf(earlier.remedy()).startsWith(NO_ACTION));
    }

    /** Returns whether an entry of an earlier status has the same check and object. */
    public boolean matches(Blocker earlier) {
        return name.equals(earlier.check()) && object.equals(earlier.object());
    }
}
