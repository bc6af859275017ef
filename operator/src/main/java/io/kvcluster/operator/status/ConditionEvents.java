package io.kvcluster.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.LinkState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives Kubernetes events from changes of the conditions Ready, Restored, Recoverable and Linked. */
public final class ConditionEvents {
    private static final Set<String> SILENT_REASONS =
            Set.of(Recoverability.SNAPSHOT_PENDING, "Stopped", ClusterStart.REASON);

    private static final Set<String> LINK_WARNINGS =
            Set.of(LinkState.LAGGING, LinkState.DISCONNECTED, LinkState.REFUSED);

    /** The content of an event. */
    public record Transition(boolean warning, String reason, String message) {}

    private ConditionEvents() {}

    /** A failed or skipped restore is omitted, because its entry in status.blockedBy has an event. */
    public static List<Transition> between(@Nullable KvClusterStatus before, KvClusterStatus now) {
        List<Transition> events = new ArrayList<>();
        for (Condition condition : now.conditions()) {
            String type = condition.getType();
            if (before != null
                    && before.conditions().stream()
                            .anyMatch(old -> type.equals(old.getType())
                                    && condition.getReason().equals(old.getReason()))) {
                continue;
            }
            if (type.equals("Ready") && condition.getReason().equals(Conditions.INVALID_SPEC)) {
                // The condition Warning names the fields.
                now.conditions().stream()
                        .filter(each -> each.getType().equals("Warning"))
                        .forEach(each -> events.add(new Transition(true, Conditions.INVALID_SPEC, each.getMessage())));
            } else if (type.equals(LinkState.CONDITION)) {
                events.add(new Transition(
                        LINK_WARNINGS.contains(condition.getReason()),
                        type + condition.getReason(),
                        condition.getMessage()));
            } else if (Conditions.isTrue(condition) && (type.equals("Restored") || type.equals(Recoverability.TYPE))) {
                events.add(new Transition(false, type, condition.getMessage()));
            } else if (type.equals(Recoverability.TYPE) && !SILENT_REASONS.contains(condition.getReason())) {
                events.add(new Transition(true, condition.getReason(), condition.getMessage()));
            }
        }
        return events;
    }
}
