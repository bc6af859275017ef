package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;

/** How concurrent writes to one key are resolved. */
public enum ConflictResolution {
    @JsonProperty("LastWriterWins")
    LAST_WRITER_WINS,

    @JsonProperty("Siblings")
    SIBLINGS,

    @JsonProperty("Custom")
    CUSTOM
}
