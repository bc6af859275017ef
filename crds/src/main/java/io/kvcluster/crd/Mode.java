package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The replication mode. */
public enum Mode {
    @JsonProperty("Leaderless")
    LEADERLESS,
    @JsonProperty("SingleLeader")
    SINGLE_LEADER
}
