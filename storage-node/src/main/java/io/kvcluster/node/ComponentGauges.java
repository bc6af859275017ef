package io.kvcluster.node;

import io.kvcluster.node.admin.RepairService;
import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.feed.FeedReport;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.peer.clock.ClockReport;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.rpc.http.HttpServer;
import io.kvcluster.node.rpc.resp.RespServer;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.storage.StorageReport;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.log.CompactionReport;
import io.kvcluster.node.storage.log.LogReport;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.telemetry.NodeGauges;
import io.kvcluster.node.telemetry.OperationTelemetry;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.proto.repair.RepairStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the gauge values for a metrics scrape from the snapshots that components publish. Thread-safe. */
record ComponentGauges(
        NodeCore core,
        NodeHealth health,
        RepairService repairs,
        OperationTelemetry operations,
        GrpcApiServer clients,
        HttpServer http,
        Optional<RespServer> resp,
        ClientConnections clientConnections,
        Clock wallClock,
        Duration rpo)
        implements NodeGauges {
    private StorageReport storage() {
        return core.store().report();
    }

    @Override
    public boolean ready() {
        return health.current().ready();
    }

    @Override
    public FeedState feed() {
        FeedReport report = core.watches().report();
        return new FeedState(
                report.watches(),
                report.events(),
                report.resets(),
                report.stalls(),
                report.scans(),
                report.lagNanos(),
                report.memoryBytes());
    }

    @Override
    public ArchiveState archive() {
        return core.backups()
                .archiver()
                .map(Archiver::report)
                .map(report -> new ArchiveState(report.lag(), rpo, report.bufferedBytes()))
                .orElse(ArchiveState.NONE);
    }

    @Override
    public Optional<LinkState> link() {
        return core.links()
                .status()
                .map(status -> new LinkState(
                        status.getConnection() == LinkStatus.Connection.CONNECTED,
                        Duration.ofMillis(status.getSendLagMillis()),
                        Duration.ofMillis(status.getReceiveLagMillis()),
                        status.getSentBytes(),
                        status.getReceivedBytes(),
                        Duration.ofMillis(status.getCollectionDelayMillis())));
    }

    @Override
    public long ringEpoch() {
        Ring ring = core.keeper().current();
        return ring == null ? 0 : ring.epoch();
    }

    @Override
    public int underReplicatedPartitions() {
        Ring ring = core.keeper().current();
        if (ring == null) {
            return 0;
        }
        int count = 0;
        for (int partition : ring.partitionsOf(core.store().identity().storeIdText())) {
            if (!ring.replicas(partition).stream().allMatch(this::isUp)) {
                count++;
            }
        }
        return count;
    }

    private boolean isUp(Member member) {
        return core.peers().isUp(member.getStoreId());
    }

    @Override
    public Map<String, Integer> queueDepthByLoop() {
        Map<String, Integer> depths = new LinkedHashMap<>();
        List<Loop> loops = core.loops();
        for (int i = 0; i < loops.size(); i++) {
            depths.put("core-" + i, loops.get(i).depth());
        }
        return depths;
    }

    @Override
    public Map<String, Integer> requestsByProtocol() {
        Map<String, Integer> requests =
                new TreeMap<>(Map.of("grpc", clients.inFlightRequests(), "http", http.inFlightRequests()));
        resp.ifPresent(server -> requests.put("resp", server.inFlightRequests()));
        return requests;
    }

    @Override
    public Map<String, Long> overloadRejections() {
        Map<String, Long> rejections = new TreeMap<>(Map.of(
                "grpc",
                clients.overloadRejections(),
                "http",
                http.overloadRejections(),
                "loop",
                operations.overloads(),
                "peer",
                core.peers().counters().requestsRejected.sum()));
        resp.ifPresent(server -> rejections.put("resp", server.overloadRejections()));
        return rejections;
    }

    @Override
    public IndexState index() {
        StorageReport report = storage();
        return new IndexState(
                core.moves().clientKeys(),
                report.index().fileBytes(),
                report.index().files(),
                report.index().full(),
                report.indexRebuilds());
    }

    @Override
    public Map<String, Long> recordReads() {
        StorageReport report = storage();
        return Map.of(
                "record_cache", report.cacheHits(),
                "page_cache", report.cacheMisses() - report.blockingReads(),
                "reader_thread", report.blockingReads());
    }

    @Override
    public DiskSpace disk() {
        LogReport log = storage().log();
        return new DiskSpace(log.diskFreeBytes(), log.diskTotalBytes(), log.diskFull());
    }

    @Override
    public ClockState clock() {
        ClockReport clock = core.peers().clockReport();
        return new ClockState(
                clock.skewed(),
                clock.offsetMillis(),
                core.peers().counters().framesSkewed.sum(),
                core.hlcAheadMillis());
    }

    @Override
    public LogSpace logSpace() {
        StorageReport storage = storage();
        CompactionReport compaction = storage.compaction();
        return new LogSpace(
                storage.log().segments(),
                storage.log().logBytes(),
                compaction.liveRatio(),
                compaction.rewrittenBytes(),
                compaction.freedBytes());
    }

    @Override
    public HintSpace hints() {
        HintLog.Report hints = storage().hints();
        return new HintSpace(hints.hints(), hints.bytes());
    }

    @Override
    public long corruptRecords() {
        return storage().corruptReads();
    }

    @Override
    public long unreadableMessages() {
        return core.peers().counters().messagesMalformed.sum();
    }

    @Override
    public long relayedRequests() {
        return core.peers().counters().requestsRelayed.sum();
    }

    @Override
    public RepairState repair() {
        RepairStatus repair = repairs.status();
        return new RepairState(
                ageSeconds(repair.getOldestHintEpochMillis()),
                repair.getDirtyPairs(),
                repair.getSuspectPartitions(),
                repair.getDamagedRecords(),
                ageSeconds(repair.getRepairedUpToEpochMillis()),
                repair.getScrub().getPartitionsLeft(),
                repair.getTombstones());
    }

    @Override
    public GroupState groups() {
        RaftGroups.Report groups = core.groups().report();
        RaftGroups.Health health = core.groups().health();
        return new GroupState(
                groups.led(),
                groups.leaderless(),
                groups.lag(),
                groups.electionsWon(),
                groups.keysPromoted(),
                groups.stateTransfers(),
                health.incomplete().size(),
                health.stalled().size(),
                core.groups().memoryBytes(),
                core.groups().memoryLimitBytes(),
                core.groups().oldestLockMillis(),
                core.transactions().receiptBytes(),
                core.transactions().receiptQuotaBytes());
    }

    /** @param millis epoch milliseconds, or 0 for never, which yields an age of 0 */
    private long ageSeconds(long millis) {
        return millis == 0 ? 0 : Math.max(0, wallClock.wallMillis() - millis) / 1_000;
    }

    @Override
    public int peers() {
        return core.peers().reports().size();
    }

    @Override
    public int peersUp() {
        return (int) core.peers().reports().stream().filter(PeerReport::up).count();
    }

    @Override
    public Map<String, Double> roundTripSecondsByPeer() {
        Map<String, Double> seconds = new LinkedHashMap<>();
        for (PeerReport peer : core.peers().reports()) {
            long nanos = core.peers().roundTripNanos(peer.storeId());
            if (peer.up() && nanos > 0) {
                seconds.put(peer.name(), nanos / 1e9);
            }
        }
        return seconds;
    }

    @Override
    public MemoryBudget memory() {
        return core.memory();
    }

    @Override
    public ConnectionState connections() {
        return new ConnectionState(clientConnections.count(), clientConnections.evictions());
    }
}
