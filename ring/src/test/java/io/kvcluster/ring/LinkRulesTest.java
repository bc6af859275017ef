package io.kvcluster.ring;

import static io.kvcluster.ring.LinkedRings.LINK_ID;
import static io.kvcluster.ring.LinkedRings.OTHER_LINK_ID;
import static io.kvcluster.ring.LinkedRings.OTHER_REMOTE;
import static io.kvcluster.ring.LinkedRings.REMOTE;
import static io.kvcluster.ring.LinkedRings.loadingSecondary;
import static io.kvcluster.ring.LinkedRings.primary;
import static io.kvcluster.ring.LinkedRings.ring;
import static io.kvcluster.ring.LinkedRings.secondary;
import static io.kvcluster.ring.LinkedRings.unboundPrimary;
import static io.kvcluster.ring.LinkedRings.unboundSecondary;
import static io.kvcluster.ring.LinkedRings.withLink;
import static io.kvcluster.ring.LinkedRings.withMember;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkRulesTest {
    private static void assertValid(RingTable.Builder table) {
        assertThat(Ring.of(Rings.withHash(table))).isInstanceOf(RingCheck.Valid.class);
    }

    private static void assertProblem(RingTable.Builder table, String field, String rule) {
        assertThat(Ring.of(Rings.withHash(table)))
                .isInstanceOfSatisfying(
                        RingCheck.Invalid.class,
                        invalid -> assertThat(invalid.problems())
                                .anySatisfy(problem -> assertThat(problem)
                                        .startsWith(field + " is ")
                                        .contains(rule)));
    }

    private static void assertProblem(Consumer<ClusterLink.Builder> edit, String field, String rule) {
        assertProblem(withLink(primary(), edit), field, rule);
    }

    @Test
    void everyStageOfALinkIsValid() {
        List.of(unboundPrimary(), primary(""), unboundSecondary(), loadingSecondary(), secondary("a", "b"))
                .forEach(LinkRulesTest::assertValid);
    }

    @Test
    void theRoleIsKnown() {
        assertProblem(ClusterLink.Builder::clearRole, "link.role", "PRIMARY or SECONDARY");
        assertProblem(link -> link.setRoleValue(3), "link.role", "PRIMARY or SECONDARY");
    }

    @Test
    void aFieldOfALaterReleaseIsRefused() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        assertProblem(link -> link.setUnknownFields(unknown), "link", "does not know that field");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0123456789abcde", "0123456789abcdef0", "0123456789ABCDEF"})
    void theIdHas16HexDigits(String id) {
        assertProblem(withLink(unboundPrimary(), link -> link.setId(id)), "link.id", "16 lower-case hex digits");
        assertProblem(withLink(secondary(), link -> link.setId(id)), "link.id", "16 lower-case hex digits");
    }

    @Test
    void anUnboundSecondaryHasNoIdAndIsLoading() {
        assertProblem(withLink(unboundSecondary(), link -> link.setId(LINK_ID)), "link.id", "must be empty");
        assertProblem(unboundSecondary().clearLoading(), "loading", "must be set");
    }

    @Test
    void aLinkedClusterLoadsNoBackup() {
        Loading plan = Loading.newBuilder().setPlanSha256("a".repeat(64)).build();
        assertProblem(primary().setLoading(plan), "loading", "must be absent on a primary");
        assertProblem(secondary().setLoading(plan), "loading.planSha256", "must be empty on a secondary");
        assertProblem(
                Rings.table().setLoading(Loading.getDefaultInstance()),
                "loading.planSha256",
                "64 lower-case hex digits");
    }

    @ParameterizedTest
    @ValueSource(strings = {"west", Rings.CLUSTER_ID})
    void theRemoteClusterIsAnotherCluster(String id) {
        assertProblem(link -> link.setRemoteClusterId(id), "link.remoteClusterId", "another cluster");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "west",
                "west:",
                ":1",
                "west:0",
                "west:65536",
                "west:99999999999",
                "http://west:1",
                "::1:1",
                "we st:1"
            })
    void aMalformedAddressIsRefused(String address) {
        assertProblem(link -> link.setAddress(address), "link.address", "host:port");
    }

    @ParameterizedTest
    @ValueSource(strings = {"w:1", "kv-west.example.:65535", "10.0.0.1:50051", "[fd00::1]:50051"})
    void hostNamesAndIpAddressesAreAccepted(String address) {
        assertValid(withLink(primary(), link -> link.setAddress(address)));
    }

    @Test
    void theRateIsFrom1KiTo1Ti() {
        for (long rate : List.of(1_023L, (1L << 40) + 1, -1L)) {
            assertProblem(link -> link.setBytesPerSecond(rate), "link.bytesPerSecond", "1Ki to 1Ti");
        }
        for (long rate : List.of(1_024L, 1L << 40)) {
            assertValid(withLink(primary(), link -> link.setBytesPerSecond(rate)));
        }
    }

    @Test
    void prefixesAreLimitedSortedAndDistinct() {
        assertValid(primary(prefixes(64)));
        assertProblem(primary(prefixes(65)), "link.multiWriterPrefixes", "at most 64");
        assertValid(primary("é".repeat(512)));
        assertProblem(primary("é".repeat(512) + "a"), "link.multiWriterPrefixes[0]", "at most 1024 bytes");
        assertProblem(primary("b", "a"), "link.multiWriterPrefixes[1]", "greater than the previous");
        assertProblem(primary("a", "a"), "link.multiWriterPrefixes[1]", "greater than the previous");
    }

    private static String[] prefixes(int count) {
        return IntStream.range(100, 100 + count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    @Test
    void memberIndexesDifferModulo512() {
        assertValid(withMember(Rings.table(), 513, MemberState.JOINING));
        assertProblem(
                withMember(primary(), 513, MemberState.JOINING),
                "the index of member added",
                "that of demo-1 modulo 512");
    }

    @Test
    void onlyAClusterThatImportsMustBeLeaderlessAndDurable() {
        Map<String, Consumer<RingTable.Builder>> edits = Map.of(
                "mode",
                        table -> table.setMode(Mode.SINGLE_LEADER)
                                .getPartitionsBuilderList()
                                .forEach(partition -> partition.setSingleLeader(true)),
                "defaults.consistency", table -> table.getDefaultsBuilder().setConsistency("strong"),
                "defaults.durability",
                        table -> table.getDefaultsBuilder()
                                .setDurability("Periodic")
                                .setFsyncIntervalMillis(100));
        edits.forEach((field, edit) -> {
            RingTable.Builder exporter = primary();
            edit.accept(exporter);
            assertValid(exporter);
            for (RingTable.Builder importer : List.of(secondary(), primary("carts/"))) {
                edit.accept(importer);
                assertProblem(importer, field, "on a secondary, and on a primary with multi-writer prefixes");
            }
        });
    }

    /** The node missed the rings in between. */
    private static EpochRule.Verdict evaluate(RingTable.Builder current, RingTable.Builder later) {
        return EpochRule.evaluate(ring(current), ring(later.setEpoch(5).setPreviousHash("a".repeat(64))));
    }

    private static void assertAccepted(RingTable.Builder current, RingTable.Builder later) {
        assertThat(evaluate(current, later)).isInstanceOf(EpochRule.Accept.class);
    }

    private static void assertIncompatible(RingTable.Builder current, RingTable.Builder later, String reason) {
        assertThat(evaluate(current, later))
                .isInstanceOfSatisfying(
                        EpochRule.Incompatible.class,
                        verdict -> assertThat(verdict.reason()).contains(reason));
    }

    @Test
    void nodesFollowTheLifeCycleOfALink() {
        assertAccepted(Rings.table(), unboundPrimary("a"));
        assertAccepted(unboundPrimary("a"), primary("a"));
        assertAccepted(unboundSecondary(), loadingSecondary());
        assertAccepted(unboundSecondary(), secondary());
        assertAccepted(
                primary(),
                withLink(
                                primary(),
                                link -> link.setAddress("other:1")
                                        .setPaused(true)
                                        .setSynchronous(true))
                        .setReadOnly(true));
        assertAccepted(primary(), Rings.table());
        assertAccepted(secondary(), Rings.table());
    }

    @Test
    void aLaterLinkOfAPrimaryHasItsOwnClusterAndPrefixes() {
        for (RingTable.Builder current : List.of(primary(), secondary())) {
            assertAccepted(
                    current,
                    withLink(primary("a"), link -> link.setId(OTHER_LINK_ID).setRemoteClusterId(OTHER_REMOTE)));
        }
    }

    @Test
    void aClusterWithItsOwnHistoryNeverBecomesASecondary() {
        assertIncompatible(Rings.table(), secondary(), "only the first ring");
        assertIncompatible(primary(), secondary(), "only the first ring");
        assertIncompatible(secondary(), loadingSecondary(), "only the first ring");
    }

    @Test
    void aBoundLinkNeverAcceptsAnotherCluster() {
        String reason = "bound to cluster " + REMOTE;
        assertIncompatible(primary(), withLink(primary(), link -> link.setRemoteClusterId(OTHER_REMOTE)), reason);
        assertIncompatible(primary(), unboundPrimary(), reason);
        assertIncompatible(secondary(), withLink(secondary(), link -> link.setRemoteClusterId(OTHER_REMOTE)), reason);
        assertIncompatible(secondary(), withLink(secondary(), link -> link.setId(OTHER_LINK_ID)), reason);
        assertIncompatible(loadingSecondary(), unboundSecondary(), reason);
    }

    @Test
    void theComparedSettingsAreFixedWhileLinked() {
        String reason = "cannot change while the cluster is linked";
        assertIncompatible(unboundPrimary(), unboundPrimary("a"), reason);
        assertIncompatible(secondary("a"), secondary(), reason);
        assertIncompatible(primary(), withPolicy(primary(), "Siblings", ""), reason);
        assertIncompatible(
                withPolicy(secondary(), "Custom", "first"), withPolicy(secondary(), "Custom", "second"), reason);
    }

    private static RingTable.Builder withPolicy(RingTable.Builder table, String policy, String resolver) {
        table.getDefaultsBuilder().setConflictResolution(policy).setResolver(resolver);
        return table;
    }
}
