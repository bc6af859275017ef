package io.kvcluster.operator.observation;

import java.util.Locale;

/**
 * The reasons for which the operator waits or warns, each with its effect on the cluster's conditions. The CamelCase
 * names are released: they appear in {@code status.blockedBy}, in events and in docs/reference/checks.md.
 */
public enum Check {
    BACKUP_NOT_SCHEDULED(Effect.WARNING),
    BACKUP_VOLUME_UNUSABLE(Effect.WARNING),
    CA_LOST(Effect.WARNING),
    CA_ROTATION_HELD(Effect.WARNING),
    CHANGE_HELD(Effect.WARNING),
    CHECKING_SIBLINGS,
    CLAIM_DELETED(Effect.WARNING),
    CLOCK_SKEW(Effect.DEGRADED),
    CONFLICTING_HISTORIES(Effect.DEGRADED),
    DUPLICATE_STORE,
    EARLIER_CLUSTER_ARCHIVED(Effect.WARNING),
    EVICTION_REFUSED,
    EXCLUDED_STORE,
    EXPOSED_WITHOUT_AUTH(Effect.WARNING),
    IMAGE_NOT_PULLED,
    INITIAL_COPY,
    INVALID_SPEC,
    LINK_DIVERGED(Effect.WARNING),
    LINK_DRAINING,
    LINK_PENDING,
    LINK_REFUSED(Effect.WARNING),
    LOSS_NOT_CONFIRMED(Effect.WARNING),
    MEMBER_HELD,
    NAME_TAKEN,
    NO_NEXT_RING,
    NO_PLACEMENT,
    NO_ROOM,
    NOWHERE_TO_MOVE,
    OLDER_DEFINITION(Effect.WARNING),
    ONLY_COPY_LOST(Effect.DEGRADED),
    OPERATOR_CUT_OFF,
    PAUSED,
    POD_ENDS,
    POD_NOT_DRAINED,
    POD_NOT_SCHEDULED,
    POD_NOT_STARTED,
    POD_OUT_OF_MEMORY,
    POD_RESTARTING,
    PODS_NOT_MADE,
    PREVIOUS_POD_CATCHING_UP,
    PRIVILEGED_PODS(Effect.WARNING),
    PROMOTION_REFUSED(Effect.WARNING),
    QUARANTINED_VOLUME,
    QUORUM_RULE,
    RECOVERY_AVAILABLE(Effect.WARNING),
    RECOVERY_HELD(Effect.WARNING),
    RECOVERY_REFUSED(Effect.WARNING),
    RELEASE_UNKNOWN,
    REPLACEMENTS_LIMITED,
    RESTORE_FAILED,
    RESTORE_PLAN_LOST,
    RESTORE_SKIPPED(Effect.WARNING),
    RESTORE_STALLED,
    RESTORING,
    RETENTION_BLOCKED(Effect.WARNING),
    RING_FORK(Effect.DEGRADED),
    RING_NOT_ACKNOWLEDGED,
    RING_NOT_FETCHED,
    RING_OF_EARLIER_CLUSTER,
    RING_REFUSED(Effect.DEGRADED),
    RING_UNKNOWN,
    RING_UNREADABLE,
    SECONDARY_NOT_EMPTY,
    SECONDARY_PROMOTED(Effect.DEGRADED),
    SECRETS_UNAVAILABLE,
    /** The API server rejected a step. Reported as the step's name followed by "Failed". */
    STEP_FAILED,
    STOPPED(Effect.NONE),
    STORE_LOST(Effect.DEGRADED),
    STORE_NOT_EMPTY,
    STORE_OF_OTHER_CLUSTER,
    TEMPLATE_NOT_APPLIED,
    UNLINK_NOT_CONFIRMED(Effect.WARNING),
    UNSUPPORTED_RELEASE,
    VOLUME_NOT_RESIZED,
    WAITING_FOR_MAJORITY,
    WAITING_FOR_MEMBERS,
    WRONG_ZONE(Effect.WARNING),
    ZONE_UNKNOWN(Effect.WARNING);

    /** The condition that a wait sets to True. */
    public enum Effect {
        /** The cluster resumes converging on its spec when the wait ends. */
        PROGRESSING,
        /** Replicas are missing or suspect. */
        DEGRADED,
        /** The wait needs user action but blocks nothing else. */
        WARNING,
        /** The spec requests this state. No condition is affected. */
        NONE
    }

    private final Effect effect;
    private final String text;

    Check() {
        this(Effect.PROGRESSING);
    }

    Check(Effect effect) {
        this.effect = effect;
        this.text = camelCase(name());
    }

    public Effect effect() {
        return effect;
    }

    /** Returns the CamelCase name. */
    public String text() {
        return text;
    }

    private static String camelCase(String constant) {
        StringBuilder text = new StringBuilder();
        for (String word : constant.split("_")) {
            text.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return text.toString();
    }
}
