package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The consistency level of requests that do not specify one. */
public enum Consistency {
    @JsonProperty("Local")
    LOCAL,

    @JsonProperty("One")
    ONE,

    @JsonProperty("Eventual")
    EVENTUAL,

    @JsonProperty("Quorum")
    QUORUM,

    @JsonProperty("All")
    ALL,

    /** Requests go through the Raft group of the key's partition. */
    @JsonProperty("Strong")
    STRONG
}
