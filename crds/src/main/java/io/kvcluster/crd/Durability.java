package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Whether a replica acknowledges a write after or before syncing its log to disk. */
public enum Durability {
    @JsonProperty("Fsync")
    FSYNC,

    @JsonProperty("Periodic")
    PERIODIC
}
