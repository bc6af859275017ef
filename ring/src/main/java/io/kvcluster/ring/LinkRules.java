package io.kvcluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.RingTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the link of a ring, and its changes from one ring to a later one. */
final class LinkRules {
    static final int MAX_PREFIXES = 64;
    static final int MAX_PREFIX_BYTES = 1_024;
    static final long MIN_BYTES_PER_SECOND = 1 << 10;
    static final long MAX_BYTES_PER_SECOND = 1L << 40;

    static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern ADDRESS =
            Pattern.compile("([A-Za-z0-9][-.A-Za-z0-9_]{0,252}|\\[[0-9A-Fa-f:.]{2,45}]):([1-9][0-9]{0,4})");
    private static final int MAX_PORT = 65_535;

    /** Collects violations. */
    interface Requirements {
        void require(boolean holds, String field, Object value, String rule);
    }

    private LinkRules() {}

    static void check(RingTable table, Requirements rules) {
        ClusterLink link = table.getLink();
        RingLink view = new RingLink(link);
        rules.require(view.exists(), "link.role", link.getRoleValue(), "must be PRIMARY or SECONDARY");
        checkIdentity(table, view, rules);
        Matcher address = ADDRESS.matcher(link.getAddress());
        rules.require(
                address.matches() && Integer.parseInt(address.group(2)) <= MAX_PORT,
                "link.address",
                link.getAddress(),
                "must be host:port");
        rules.require(
                link.getBytesPerSecond() >= MIN_BYTES_PER_SECOND && link.getBytesPerSecond() <= MAX_BYTES_PER_SECOND,
                "link.bytesPerSecond",
                Long.toUnsignedString(link.getBytesPerSecond()),
                "must be from 1Ki to 1Ti");
        checkPrefixes(link.getMultiWriterPrefixesList(), rules);
        checkSuffixes(table, rules);
        rules.require(
                !view.isDraining() || table.getReadOnly(),
                "link.drainingFor",
                Long.toUnsignedString(link.getDrainingFor()),
                "requires readOnly");
        rules.require(!link.getDrained() || view.isDraining(), "link.drained", true, "requires link.drainingFor");
        if (view.imports()) {
            checkImporter(table, rules);
        }
    }

    private static void checkIdentity(RingTable table, RingLink link, Requirements rules) {
        boolean awaitsPrimary = link.isSecondary() && !link.isBound();
        rules.require(
                awaitsPrimary ? link.id().isEmpty() : ID.matcher(link.id()).matches(),
                "link.id",
                link.id(),
                awaitsPrimary ? "must be empty until the secondary is bound" : "must be 16 lower-case hex digits");
        String remote = link.table().getRemoteClusterId();
        rules.require(
                remote.isEmpty() || (RingRules.UUID.matcher(remote).matches() && !remote.equals(table.getClusterId())),
                "link.remoteClusterId",
                remote,
                "must be the ID of another cluster");
        rules.require(
                !awaitsPrimary || table.hasLoading(), "loading", "absent", "must be set until the secondary is bound");
        rules.require(!link.isPrimary() || !table.hasLoading(), "loading", "set", "must be absent on a primary");
    }

    private static void checkPrefixes(List<String> prefixes, Requirements rules) {
        rules.require(
                prefixes.size() <= MAX_PREFIXES,
                "link.multiWriterPrefixes",
                prefixes.size() + " entries",
                "must have at most " + MAX_PREFIXES);
        for (int i = 0; i < prefixes.size(); i++) {
            String field = "link.multiWriterPrefixes[" + i + "]";
            String prefix = prefixes.get(i);
            rules.require(
                    prefix.getBytes(UTF_8).length <= MAX_PREFIX_BYTES,
                    field,
                    prefix,
                    "must have at most " + MAX_PREFIX_BYTES + " bytes");
            rules.require(
                    i == 0 || prefix.compareTo(prefixes.get(i - 1)) > 0,
                    field,
                    prefix,
                    "must be greater than the previous entry");
        }
    }

    private static void checkSuffixes(RingTable table, Requirements rules) {
        Map<Integer, String> names = new HashMap<>();
        for (Member member : table.getMembersList()) {
            String other = names.putIfAbsent(member.getIndex() % MemberIndexes.LINKED_SUFFIXES, member.getName());
            rules.require(
                    other == null,
                    "the index of member " + member.getName(),
                    member.getIndex(),
                    "must differ from that of " + other + " modulo " + MemberIndexes.LINKED_SUFFIXES
                            + " in a linked cluster; replace one of the two");
        }
    }

    /** Raft must never own an imported key, and an acknowledged import is never sent again. */
    private static void checkImporter(RingTable table, Requirements rules) {
        String where = " on a secondary, and on a primary with multi-writer prefixes";
        Defaults defaults = table.getDefaults();
        rules.require(table.getMode() == Mode.LEADERLESS, "mode", table.getMode(), "must be LEADERLESS" + where);
        rules.require(
                !defaults.getConsistency().equals("strong"),
                "defaults.consistency",
                "strong",
                "must be another level" + where);
        rules.require(
                defaults.getDurability().equals("Fsync"),
                "defaults.durability",
                defaults.getDurability(),
                "must be Fsync" + where);
    }

    /** The candidate may be several epochs later, so the link may have been removed and another one created. */
    static Optional<String> incompatibility(Ring current, Ring candidate) {
        RingLink before = current.link();
        RingLink after = candidate.link();
        if (after.isSecondary() && !before.isSecondary()) {
            return Optional.of("the ring makes the cluster a secondary, but only the first ring may do so");
        }
        if (!after.isSecondary() && !(after.isPrimary() && after.id().equals(before.id()))) {
            return Optional.empty();
        }
        if (before.isBound()
                && !(after.id().equals(before.id())
                        && after.table()
                                .getRemoteClusterId()
                                .equals(before.table().getRemoteClusterId()))) {
            return Optional.of("the link is bound to cluster " + before.table().getRemoteClusterId()
                    + " and never accepts another");
        }
        boolean sameSettings = after.table()
                        .getMultiWriterPrefixesList()
                        .equals(before.table().getMultiWriterPrefixesList())
                && candidate
                        .defaults()
                        .getConflictResolution()
                        .equals(current.defaults().getConflictResolution())
                && candidate.defaults().getResolver().equals(current.defaults().getResolver());
        return sameSettings
                ? Optional.empty()
                : Optional.of(
                        "the multi-writer prefixes, the conflict resolution and the resolver cannot change while the cluster is linked");
    }
}
