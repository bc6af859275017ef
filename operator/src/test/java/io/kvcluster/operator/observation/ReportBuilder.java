package io.kvcluster.operator.observation;

import io.kvcluster.operator.nodeadmin.LinkReport;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.Load;
import io.kvcluster.operator.nodeadmin.NodeReport.Moves;
import io.kvcluster.operator.nodeadmin.NodeReport.PartitionHealth;
import io.kvcluster.operator.nodeadmin.NodeReport.Phase;
import io.kvcluster.operator.nodeadmin.NodeReport.RefusedRedisCommand;
import io.kvcluster.operator.nodeadmin.NodeReport.SiblingCount;
import io.kvcluster.operator.nodeadmin.SecurityReport;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.GroupReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A mutable builder of {@link NodeReport}. */
public final class ReportBuilder {
    public static final Load LOAD = new Load(1_000, 1L << 40, 1L << 40, 1_000_000, 0, 0);

    private final String name;
    public String storeId;
    public int incarnation = 1;
    public String clusterId = "";
    public Phase phase = Phase.WAITING_FOR_RING;
    public boolean warmingUp;
    public long epoch;
    public String hash = "";
    public int suspects;
    public boolean clockSkewed;
    public final Map<String, Boolean> peers = new HashMap<>();
    public Load load = LOAD;
    public List<CopyProof> copies = List.of();
    public Optional<DrainProof> drain = Optional.empty();
    public boolean leader;
    public List<GroupReport> groups = List.of();
    public Optional<PartitionHealth> health = Optional.empty();

    public boolean diskFull;
    public Optional<ArchiveStatus> archive = Optional.empty();
    public Optional<RestoreStatus> restore = Optional.empty();

    public int protocol = ProtocolLevel.NEWEST.version();
    public Optional<LinkStatus> link = Optional.empty();

    public Optional<SiblingCount> siblings = Optional.empty();

    public SecurityReport security = SecurityReport.NONE;

    public List<RefusedRedisCommand> refusedRedisCommands = List.of();
    public boolean possibleLoss;

    public ReportBuilder(String name, String storeId) {
        this.name = name;
        this.storeId = storeId;
    }

    /** Reports that the store still holds the given numbers of partitions and records. */
    public void holds(int partitions, long records) {
        drain = Optional.of(new DrainProof(storeId, incarnation, epoch, partitions, records, 0));
    }

    public NodeReport report() {
        return new NodeReport(
                name,
                storeId,
                incarnation,
                clusterId,
                phase,
                "",
                warmingUp,
                epoch,
                hash,
                0,
                suspects,
                diskFull,
                clockSkewed,
                leader,
                peers,
                "1.0",
                protocol,
                load,
                new Moves(copies, drain, groups),
                health,
                archive,
                restore,
                new LinkReport(link),
                siblings,
                security,
                refusedRedisCommands,
                possibleLoss);
    }
}
