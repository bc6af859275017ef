package io.kvcluster.node;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The backend of the HTTP server, which starts before the store is recovered so that probes get a response. It refuses
 * operations until {@link #open}, then delegates to the core. Thread-safe.
 */
final class ClientAccess implements KeyService, ClusterView {
    private static final Outcome.NotApplied STILL_STARTING =
            new Outcome.NotApplied(Reason.STARTING, true, "the node is recovering its store");

    /** Null while the store is being recovered. */
    private volatile @Nullable NodeCore recovered;

    void open(NodeCore core) {
        recovered = core;
    }

    @Override
    public void submit(ClientRequest request) {
        NodeCore core = recovered;
        if (core == null) {
            request.refuse(STILL_STARTING);
        } else {
            core.clients().submit(request);
        }
    }

    @Override
    public Optional<RingTable> ring() {
        return current().map(Ring::table);
    }

    private Optional<Ring> current() {
        NodeCore core = recovered;
        return core == null
                ? Optional.empty()
                : Optional.ofNullable(core.keeper().current());
    }

    @Override
    public List<NodeView> nodes() {
        NodeCore core = recovered;
        return core == null
                ? List.of()
                : core.members().nodes().stream()
                        .map(view -> view.toBuilder()
                                .setDiskFull(core.peers().isDiskFull(view.getStoreId()))
                                .build())
                        .toList();
    }

    @Override
    public Optional<String> leader() {
        NodeCore core = recovered;
        return core == null
                ? Optional.empty()
                : current()
                        .filter(ring -> ring.table().getMode() == Mode.SINGLE_LEADER)
                        .flatMap(ring -> core.groups()
                                .majorityLeader()
                                .flatMap(ring::member)
                                .map(Member::getName));
    }

    @Override
    public Optional<GetMappingResponse> mapping(Key key) {
        NodeCore core = recovered;
        return core == null
                ? Optional.empty()
                : current().map(ring -> mapping(core, ring, ring.partitionOf(key.bytes())));
    }

    private static GetMappingResponse mapping(NodeCore core, Ring ring, int partition) {
        GetMappingResponse mapping = core.members().mapping(ring, partition);
        String leader = core.groups().knownLeader(partition);
        return leader == null
                ? mapping
                : ring.member(leader)
                        .map(member ->
                                mapping.toBuilder().setLeader(member.getName()).build())
                        .orElse(mapping);
    }
}
