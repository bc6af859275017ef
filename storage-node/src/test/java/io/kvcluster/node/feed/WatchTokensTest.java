package io.kvcluster.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.membership.TestRings;
import io.kvcluster.proto.ring.Recovery;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchTokensTest {
    private static final RingTable TABLE = TestRings.first("a", "b", "c");
    private static final KeyRange RANGE = KeyRange.withPrefix(Key.of("config/").bytes());
    private static final FeedStart CURSOR = new FeedStart.After(new FeedCursor(
            1L << 60,
            1_700_000_000_000L,
            List.of(
                    new FeedCursor.MemberCursor("000000000000000a", -7, 1, BitSet.valueOf(new long[] {0b1010_0101})),
                    new FeedCursor.MemberCursor(
                            "f00000000000000b", 9, Long.MAX_VALUE, BitSet.valueOf(new long[] {0b1000_0000})))));

    private final WatchTokens tokens = new WatchTokens(Ring.require(TABLE), RANGE);

    @Test
    void everyStartSurvivesEncoding() {
        for (FeedStart start : List.of(new FeedStart.Listing(), new FeedStart.Now(), CURSOR)) {
            String token = tokens.encode(start);
            assertThat(token).matches("[A-Za-z0-9_-]+");
            assertThat(tokens.decode(token)).isEqualTo(new WatchTokens.Decoded.Usable(start));
        }
    }

    /** A member with few partitions is encoded as a list instead of a bitmap. */
    @Test
    void aSparseSetOfPartitionsSurvivesEncoding() {
        RingTable.Builder table = TABLE.toBuilder();
        while (table.getPartitionsCount() < 256) {
            table.addAllPartitions(TABLE.getPartitionsList());
        }
        WatchTokens wide = new WatchTokens(Ring.require(TestRings.withHash(table)), RANGE);
        BitSet partitions = new BitSet();
        partitions.set(0);
        partitions.set(255);
        FeedStart start = new FeedStart.After(
                new FeedCursor(1, 2, List.of(new FeedCursor.MemberCursor("000000000000000a", 3, 4, partitions))));

        assertThat(wide.decode(wide.encode(start))).isEqualTo(new WatchTokens.Decoded.Usable(start));
    }

    @Test
    void everyTruncationAndEveryFlippedBitIsInvalid() {
        String token = tokens.encode(CURSOR);
        for (int length = 0; length < token.length(); length++) {
            assertThat(tokens.decode(token.substring(0, length))).isInstanceOf(WatchTokens.Decoded.Invalid.class);
        }
        byte[] bytes = Base64.getUrlDecoder().decode(token);
        for (int bit = 0; bit < Byte.SIZE * bytes.length; bit++) {
            byte[] altered = bytes.clone();
            altered[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThat(tokens.decode(Base64.getUrlEncoder().encodeToString(altered)))
                    .isInstanceOf(WatchTokens.Decoded.Invalid.class);
        }
    }

    @Test
    void anOversizedTokenIsInvalid() {
        assertThat(tokens.decode("A".repeat(32_769)))
                .isEqualTo(new WatchTokens.Decoded.Invalid("it has more than 32768 characters"));
    }

    @Test
    void aKeyAndAnEqualPrefixHaveDifferentTokens() {
        String token = new WatchTokens(Ring.require(TABLE), KeyRange.of(Key.of("config/"))).encode(CURSOR);

        assertThat(tokens.decode(token)).isInstanceOf(WatchTokens.Decoded.Invalid.class);
    }

    @Test
    void aTokenOfAnotherClusterIsGone() {
        assertThat(tokens.decode(ForeignTokens.of(RANGE)))
                .isEqualTo(new WatchTokens.Decoded.Gone("the token was issued by another cluster"));
    }

    @Test
    void aTokenSurvivesANewRingButNoForcedRecovery() {
        WatchTokens next = new WatchTokens(Ring.require(TestRings.next(TABLE)), RANGE);
        RingTable.Builder recovery =
                TestRings.nextBuilder(TABLE).setRecovery(Recovery.newBuilder().setEpoch(2));
        recovery.getPartitionsBuilderList().forEach(partition -> partition.setChangedEpoch(2));
        WatchTokens recovered = new WatchTokens(Ring.require(TestRings.withHash(recovery)), RANGE);

        assertThat(next.decode(tokens.encode(CURSOR))).isEqualTo(new WatchTokens.Decoded.Usable(CURSOR));
        assertThat(recovered.decode(tokens.encode(CURSOR))).isInstanceOf(WatchTokens.Decoded.Gone.class);
        assertThat(tokens.decode(recovered.encode(CURSOR))).isInstanceOf(WatchTokens.Decoded.FromNewerRing.class);
    }
}
