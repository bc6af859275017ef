package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The list of entity tags in an {@code If-Match} or {@code If-None-Match} header (RFC 9110, 8.8.3). */
record EntityTags(List<Tag> tags) {
    /** One list element with its separator. Lists may have empty elements, and tags may contain commas. */
    private static final Pattern ELEMENT =
            Pattern.compile("\\G[ \\t,]*+(W/)?\"([^\"\\x00-\\x20\\x7f]*+)\"[ \\t]*+(?:,[ \\t,]*+|\\z)");

    /** @param version empty if the tag is not a version, so that it matches nothing */
    record Tag(boolean weak, OptionalLong version) {}

    /** @throws io.kvcluster.node.wire.InvalidRequestException if the text is not a list of at least one tag */
    static EntityTags parse(String header, String text) {
        List<Tag> tags = new ArrayList<>();
        int end = 0;
        for (Matcher element = ELEMENT.matcher(text); element.find(); end = element.end()) {
            tags.add(new Tag(element.group(1) != null, version(element.group(2))));
        }
        if (tags.isEmpty() || end < text.length()) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION, header, text, "* or a list of ETags with their quotes, such as \"123\"");
        }
        return new EntityTags(tags);
    }

    /** Parses an unsigned 64-bit decimal number. */
    static OptionalLong version(String text) {
        try {
            return text.startsWith("+") ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }

    /** The versions that match by strong comparison, which ignores weak tags. */
    List<Long> strongVersions() {
        return tags.stream()
                .filter(tag -> !tag.weak())
                .flatMapToLong(tag -> tag.version().stream())
                .boxed()
                .toList();
    }

    boolean matchesWeakly(long version) {
        return tags.stream().anyMatch(tag -> tag.version().equals(OptionalLong.of(version)));
    }

    boolean hasWeakTag() {
        return tags.stream().anyMatch(Tag::weak);
    }
}
