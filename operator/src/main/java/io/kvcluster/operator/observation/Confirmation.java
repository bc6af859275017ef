package io.kvcluster.operator.observation;

import io.kvcluster.proto.ring.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The value of an annotation by which an administrator accepts a loss. It names one loss, and never matches a later one. */
public sealed interface Confirmation {
    String text();

    /**
     * The value of the force-recovery annotation: {@code EPOCH} or {@code EPOCH:MEMBER,MEMBER}.
     *
     * @param members sorted names of the members to exclude
     */
    record Recovery(long epoch, List<String> members) implements Confirmation {
        private static final Pattern FORM = Pattern.compile("([0-9]{1,16})(?::([-a-z0-9,]+))?");

        public static Recovery of(long epoch, List<Member> lost) {
            return new Recovery(
                    epoch, lost.stream().map(Member::getName).sorted().toList());
        }

        public static Optional<Recovery> parse(String value) {
            Matcher form = FORM.matcher(value);
            if (!form.matches()) {
                return Optional.empty();
            }
            List<String> members = form.group(2) == null
                    ? List.of()
                    : Stream.of(form.group(2).split(",", -1)).sorted().toList();
            return members.contains("")
                    ? Optional.empty()
                    : Optional.of(new Recovery(Long.parseLong(form.group(1)), members));
        }

        @Override
        public String text() {
            return members.isEmpty() ? Long.toString(epoch) : epoch + ":" + String.join(",", members);
        }
    }

    /**
     * The value of the accept-loss annotation: {@code DATA:ID} (ADR 60).
     *
     * @param id identifies the link or the sibling check
     */
    record Loss(String data, String id) implements Confirmation {
        public static final String ANNOTATION = "kvcluster.io/accept-loss";

        public static Loss ofUndeliveredWrites(String linkId) {
            return new Loss("undelivered-writes", linkId);
        }

        public static Loss ofSiblings(String checkId) {
            return new Loss("siblings", checkId);
        }

        @Override
        public String text() {
            return data + ":" + id;
        }

        public boolean isAccepted(Observation observation) {
            Map<String, String> annotations =
                    observation.cluster().getMetadata().getAnnotations();
            return annotations != null && text().equals(annotations.get(ANNOTATION));
        }

        /** Returns the last option of a remedy. */
        public String remedy(Observation observation) {
            return "accept the loss with: kubectl annotate --overwrite kvc "
                    + observation.key().name() + " -n " + observation.key().namespace() + " " + ANNOTATION + "="
                    + text();
        }
    }
}
