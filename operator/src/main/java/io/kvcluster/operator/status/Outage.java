package io.kvcluster.operator.status;

import io.kvcluster.proto.ring.Member;
import java.util.List;

/**
 * The reason why one partition cannot serve a consistency level that is in use.
 *
 * @param members the members that the cause applies to
 */
record Outage(int partition, Cause cause, List<Member> members) {
    Outage {
        members = List.copyOf(members);
    }

    /** In order of precedence: the first cause that any partition has becomes the reason of the Available condition. */
    enum Cause {
        VOLUMES_LOST("RecoveryRequired"),
        RAFT_DATA_LOST("RecoveryRequired"),
        TOO_FEW_VOTERS("NoLeader"),
        TOO_FEW_REPLICAS("QuorumLost"),
        REBUILDING("Rebuilding"),
        LEVEL_ALL("DefaultConsistencyUnmet"),
        CLOCK_SKEW("ClockSkew"),
        DISCONNECTED("MembersDisconnected"),
        SUSPECT("ReplicasSuspect"),
        NO_ELECTION("NoLeader"),
        DISK_FULL("DiskFull"),
        STALLED("ReplicationStalled");

        private final String reason;

        Cause(String reason) {
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }
}
