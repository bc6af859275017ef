package io.kvcluster.ring;

import static io.kvcluster.ring.LinkedRings.ADDED_STORE;
import static io.kvcluster.ring.LinkedRings.LINK_ID;
import static io.kvcluster.ring.LinkedRings.OTHER_LINK_ID;
import static io.kvcluster.ring.LinkedRings.REMOTE;
import static io.kvcluster.ring.LinkedRings.loadingSecondary;
import static io.kvcluster.ring.LinkedRings.primary;
import static io.kvcluster.ring.LinkedRings.ring;
import static io.kvcluster.ring.LinkedRings.secondary;
import static io.kvcluster.ring.LinkedRings.unboundPrimary;
import static io.kvcluster.ring.LinkedRings.unboundSecondary;
import static io.kvcluster.ring.LinkedRings.withLink;
import static io.kvcluster.ring.LinkedRings.withMember;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class RingLinkTest {
    private static final byte[] ORDINARY = "orders/1".getBytes(UTF_8);
    private static final byte[] SHARED = "carts/1".getBytes(UTF_8);

    @ParameterizedTest
    @CsvSource({
        // role, prefix, exports any, an ordinary key, a shared key; then the same for imports
        "NONE,      ,       false, false, false, false, false, false",
        "PRIMARY,   ,       true,  true,  true,  false, false, false",
        "PRIMARY,   carts/, true,  true,  true,  true,  false, true",
        "SECONDARY, ,       false, false, false, true,  true,  true",
        "SECONDARY, carts/, true,  false, true,  true,  true,  true",
        "PRIMARY,   '',     true,  true,  true,  true,  true,  true"
    })
    void theRoleAndThePrefixesDecideTheDirectionOfEachKey(ArgumentsAccessor row) {
        String[] prefixes = row.get(1) == null ? new String[0] : new String[] {row.getString(1)};
        RingLink link = ring(switch (Objects.requireNonNull(row.getString(0))) {
                    case "PRIMARY" -> primary(prefixes);
                    case "SECONDARY" -> secondary(prefixes);
                    default -> Rings.table();
                })
                .link();

        assertThat(Stream.of(
                                link.exports(),
                                link.exports(ORDINARY),
                                link.exports(SHARED),
                                link.imports(),
                                link.imports(ORDINARY),
                                link.imports(SHARED))
                        .<Object>map(String::valueOf))
                .containsExactlyElementsOf(row.toList().subList(2, 8));
    }

    @ParameterizedTest
    @CsvSource({"carts/,true", "carts/1,true", "carts,false", "my-carts/1,false", "zoë/1,true", "zoe/1,false"})
    void aMultiWriterKeyStartsWithTheBytesOfAPrefix(String key, boolean expected) {
        assertThat(ring(primary("carts/", "zoë/")).link().isMultiWriter(key.getBytes(UTF_8)))
                .isEqualTo(expected);
    }

    @Test
    void onlyABoundAndRunningLinkAcceptsItsOwnId() {
        assertThat(ring(secondary()).link().accepts(LINK_ID)).isTrue();
        assertThat(ring(secondary()).link().accepts(OTHER_LINK_ID)).isFalse();
        assertThat(ring(withLink(secondary(), link -> link.setPaused(true)))
                        .link()
                        .accepts(LINK_ID))
                .isFalse();
        assertThat(ring(unboundPrimary("")).link().accepts(LINK_ID)).isFalse();
        assertThat(ring(unboundSecondary()).link().accepts("")).isFalse();
        assertThat(Rings.ring().link().accepts("")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"3,3,3,515", "700,700,188,700", "1030,6,6,518"})
    void linkedClustersUseDifferentHalvesOfTheTimestampSuffixes(
            int index, int unlinked, int onPrimary, int onSecondary) {
        assertThat(suffix(Rings.table(), index)).isEqualTo(unlinked);
        assertThat(suffix(primary(), index)).isEqualTo(onPrimary);
        assertThat(suffix(secondary(), index)).isEqualTo(onSecondary);
    }

    private static int suffix(RingTable.Builder table, int index) {
        return ring(withMember(table, index, MemberState.JOINING))
                .stampEnding(ADDED_STORE)
                .orElseThrow();
    }

    @Test
    void aNewMemberGetsAnIndexThatIsAlsoFreeInALinkedCluster() {
        assertThat(MemberIndexes.nextFree(512, List.of(0, 1, 3))).isEqualTo(514);
        assertThat(MemberIndexes.nextFree(1_024, List.of(512))).isEqualTo(1_025);
    }

    @Test
    void aClusterThatIsTooLargeForALinkUsesAllSuffixes() {
        assertThat(MemberIndexes.nextFree(512, IntStream.range(0, 512).boxed().toList()))
                .isEqualTo(512);
    }

    @Test
    void theCanonicalFormOfALinkIsStableAndReadsBack() {
        RingTable table = Rings.withHash(withLink(
                        loadingSecondary(),
                        link -> link.addMultiWriterPrefixes("a\"\n")
                                .addMultiWriterPrefixes("b/")
                                .setSynchronous(true)
                                .setPaused(true))
                .setReadOnly(true));

        assertThat(RingJson.write(table))
                .contains(
                        "\"link\": {\"id\": \"" + LINK_ID + "\", \"role\": \"SECONDARY\", \"multiWriterPrefixes\": [",
                        "\"b/\"], \"remoteClusterId\": \"" + REMOTE
                                + "\", \"address\": \"west.example:50051\", \"bytesPerSecond\": 1048576, \"synchronous\": true, \"paused\": true},\n\"readOnly\": true,\n");
        for (RingTable each :
                List.of(table, Rings.withHash(unboundSecondary()), Rings.withHash(primary("", "zoë/😀")))) {
            assertThat(RingJson.read(RingJson.write(each)))
                    .isInstanceOfSatisfying(
                            RingCheck.Valid.class,
                            valid -> assertThat(valid.ring().table()).isEqualTo(each));
        }
    }

    @Test
    void aRingWithoutALinkKeepsTheTextOfEarlierReleases() {
        assertThat(RingJson.write(Rings.ring().table())).doesNotContain("link", "readOnly");
    }
}
