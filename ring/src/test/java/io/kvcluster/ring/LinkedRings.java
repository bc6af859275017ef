package io.kvcluster.ring;

import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import java.util.function.Consumer;

/** The tables of {@link Rings} with a link. */
public final class LinkedRings {
    public static final String LINK_ID = "0123456789abcdef";
    public static final String OTHER_LINK_ID = "fedcba9876543210";
    public static final String REMOTE = "11111111-2222-4333-8444-555555555555";
    public static final String OTHER_REMOTE = "99999999-2222-4333-8444-555555555555";
    public static final String ADDRESS = "west.example:50051";
    public static final String ADDED_STORE = "00000000000000ff";
    public static final long RATE = 1 << 20;

    private LinkedRings() {}

    /** A bound primary. */
    public static RingTable.Builder primary(String... prefixes) {
        return Rings.table()
                .setLink(ClusterLink.newBuilder()
                        .setId(LINK_ID)
                        .setRole(LinkRole.PRIMARY)
                        .setRemoteClusterId(REMOTE)
                        .addAllMultiWriterPrefixes(List.of(prefixes))
                        .setAddress(ADDRESS)
                        .setBytesPerSecond(RATE));
    }

    public static RingTable.Builder unboundPrimary(String... prefixes) {
        return withLink(primary(prefixes), ClusterLink.Builder::clearRemoteClusterId);
    }

    /** A secondary that has its initial copy. */
    public static RingTable.Builder secondary(String... prefixes) {
        return withLink(primary(prefixes), link -> link.setRole(LinkRole.SECONDARY));
    }

    public static RingTable.Builder loadingSecondary() {
        return secondary().setLoading(Loading.getDefaultInstance());
    }

    public static RingTable.Builder unboundSecondary() {
        return withLink(loadingSecondary(), link -> link.clearId().clearRemoteClusterId());
    }

    public static RingTable.Builder withLink(RingTable.Builder table, Consumer<ClusterLink.Builder> edit) {
        edit.accept(table.getLinkBuilder());
        return table;
    }

    /** Adds a member without replicas. */
    public static RingTable.Builder withMember(RingTable.Builder table, int index, MemberState state) {
        return table.addMembers(Member.newBuilder()
                .setIndex(index)
                .setName("added")
                .setStoreId(ADDED_STORE)
                .setIncarnation(1)
                .setAddress("added")
                .setState(state));
    }

    public static Ring ring(RingTable.Builder table) {
        return Ring.require(Rings.withHash(table));
    }
}
