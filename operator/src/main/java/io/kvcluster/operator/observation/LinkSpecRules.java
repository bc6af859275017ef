package io.kvcluster.operator.observation;

import io.kvcluster.crd.Consistency;
import io.kvcluster.crd.Durability;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Link;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Validates {@code spec.link}, so that it never leads to a ring that the nodes reject. */
final class LinkSpecRules {
    private static final Pattern ADDRESS = Pattern.compile(Link.ADDRESS);
    private static final Pattern RATE = Pattern.compile(Link.RATE);

    private final SpecRules rules;

    LinkSpecRules(SpecRules rules) {
        this.rules = rules;
    }

    @SuppressWarnings("ConstantValue") // Required components are null in JSON that no API server has validated.
    void check(KvClusterSpec spec) {
        Link link = spec.link();
        if (link == null) {
            return;
        }
        rules.require(link.role() != null, "spec.link.role is required, and must be Primary or Secondary");
        rules.require(
                link.address() != null && ADDRESS.matcher(link.address()).matches(),
                "spec.link.address is " + Objects.requireNonNullElse(link.address(), "not set")
                        + " but must be host:port, with a port from 1 to 65535");
        rules.require(
                isRate(link.bytesPerSecond()),
                "spec.link.bytesPerSecond is " + link.bytesPerSecond() + " but must be a quantity from 1Ki to 1Ti");
        prefixes(link.multiWriterPrefixes());
        rules.require(
                link.role() != Link.Role.SECONDARY || spec.restoreSource().isEmpty(),
                "spec.link.role cannot be Secondary together with spec.bootstrap.restore, because a secondary receives all its data from its primary");
        if (link.role() == Link.Role.PRIMARY && !link.multiWriterPrefixes().isEmpty()) {
            multiWriterPrimary(spec);
        }
    }

    private static boolean isRate(String rate) {
        return RATE.matcher(rate).matches()
                && SpecRules.bytes(rate).compareTo(SpecRules.bytes("1Ki")) >= 0
                && SpecRules.bytes(rate).compareTo(SpecRules.bytes("1Ti")) <= 0;
    }

    private void prefixes(List<String> prefixes) {
        rules.require(
                prefixes.size() <= Link.MAX_PREFIXES,
                "spec.link.multiWriterPrefixes has " + prefixes.size() + " entries but may have at most "
                        + Link.MAX_PREFIXES);
        for (int i = 0; i < prefixes.size(); i++) {
            int bytes = prefixes.get(i).getBytes(StandardCharsets.UTF_8).length;
            rules.require(
                    bytes <= Link.MAX_PREFIX_BYTES,
                    "spec.link.multiWriterPrefixes[" + i + "] has " + bytes + " bytes but may have at most "
                            + Link.MAX_PREFIX_BYTES);
        }
    }

    private void multiWriterPrimary(KvClusterSpec spec) {
        String where = " on a primary with spec.link.multiWriterPrefixes, because ";
        String raft = "Raft cannot control keys that the other cluster writes";
        rules.require(!spec.ledByOne(), "spec.mode must be Leaderless" + where + raft);
        rules.require(
                spec.defaultConsistency() != Consistency.STRONG,
                "spec.defaultConsistency cannot be Strong" + where + raft);
        rules.require(
                spec.durability() == Durability.FSYNC,
                "spec.durability must be Fsync" + where + "the other cluster does not resend acknowledged records");
    }
}
