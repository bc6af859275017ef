package io.kvcluster.operator.resources;

import io.kvcluster.crd.FaultInjection;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.ReplicationDelay;
import io.kvcluster.proto.ring.MemberDelay;
import io.kvcluster.ring.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Validates spec.faultInjection.replicationDelay and converts it to its ring representation. */
public final class ReplicationDelays {
    private static final String FIELD = "spec.faultInjection.replicationDelay";
    private static final long MAX_MILLIS = 10_000;
    private static final int MAX_MEMBERS = 7;
    private static final int MAX_NAME_LENGTH = 63;

    private ReplicationDelays() {}

    public static Optional<ReplicationDelay> of(KvClusterSpec spec) {
        return Optional.ofNullable(spec.faultInjection()).map(FaultInjection::replicationDelay);
    }

    public static io.kvcluster.proto.ring.ReplicationDelay toProto(ReplicationDelay delay) {
        io.kvcluster.proto.ring.ReplicationDelay.Builder ring = io.kvcluster.proto.ring.ReplicationDelay.newBuilder()
                .setMinMillis(millis(delay.min()))
                .setMaxMillis(millis(delay.max() == null ? delay.min() : delay.max()));
        for (ReplicationDelay.MemberDelay member : delay.members()) {
            ring.addMembers(MemberDelay.newBuilder()
                    .setName(member.name())
                    .setMinMillis(millis(member.min()))
                    .setMaxMillis(millis(member.max() == null ? member.min() : member.max())));
        }
        return ring.build();
    }

    /** Formats the delay for status messages. */
    public static String text(ReplicationDelay delay) {
        String min = delay.min() == null ? "0ms" : delay.min();
        String all = delay.max() == null ? min : min + " to " + delay.max();
        return delay.members().isEmpty() ? all : all + ", with overrides for some members";
    }

    /** Returns the validation errors. */
    public static List<String> problems(KvClusterSpec spec) {
        List<String> problems = new ArrayList<>();
        of(spec).ifPresent(delay -> {
            check(FIELD, delay.min(), delay.max(), problems);
            if (delay.members().size() > MAX_MEMBERS) {
                problems.add(FIELD + ".members has " + delay.members().size() + " entries but may have at most "
                        + MAX_MEMBERS);
            }
            for (ReplicationDelay.MemberDelay member : delay.members()) {
                String name = member.name();
                if (name == null || name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
                    problems.add(FIELD + ".members.name is \"" + name + "\" but must be the name of a pod");
                }
                check(FIELD + ".members", member.min(), member.max(), problems);
            }
        });
        return problems;
    }

    private static void check(String field, @Nullable String min, @Nullable String max, List<String> problems) {
        long least = millis(min);
        long most = max == null ? least : millis(max);
        if (least < 0 || least > MAX_MILLIS) {
            problems.add(field + ".min is " + min + " but must be from 0ms to 10s");
        } else if (most < 0 || most > MAX_MILLIS) {
            problems.add(field + ".max is " + max + " but must be from 0ms to 10s");
        } else if (least > most) {
            problems.add(field + ".min is " + min + " but must be at most " + field + ".max, which is " + max);
        }
    }

    /** Returns 0 for null and -1 for an invalid duration. */
    private static int millis(@Nullable String text) {
        if (text == null) {
            return 0;
        }
        return Math.clamp(DurationText.parse(text).map(Duration::toMillis).orElse(-1L), -1, Integer.MAX_VALUE);
    }
}
