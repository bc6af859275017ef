package io.kvcluster.operator.moves;

import io.kvcluster.proto.ring.Member;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of the force-recovery annotation: {@code EPOCH} or {@code EPOCH:MEMBER,MEMBER}.
 *
 * @param members sorted names of the members to exclude
 */
record Confirmation(long epoch, List<String> members) {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,16})(?::([-a-z0-9,]+))?");

    static Confirmation of(long epoch, List<Member> lost) {
        return new Confirmation(
                epoch, lost.stream().map(Member::getName).sorted().toList());
    }

    static Optional<Confirmation> parse(String value) {
        Matcher form = FORM.matcher(value);
        if (!form.matches()) {
            return Optional.empty();
        }
        List<String> members = form.group(2) == null
                ? List.of()
                : Stream.of(form.group(2).split(",", -1)).sorted().toList();
        return members.contains("")
                ? Optional.empty()
                : Optional.of(new Confirmation(Long.parseLong(form.group(1)), members));
    }

    String text() {
        return members.isEmpty() ? Long.toString(epoch) : epoch + ":" + String.join(",", members);
    }
}
