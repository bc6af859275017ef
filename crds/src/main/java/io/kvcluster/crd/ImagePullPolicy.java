package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The pull policy of the storage node image. */
public enum ImagePullPolicy {
    @JsonProperty("Always")
    ALWAYS,

    @JsonProperty("IfNotPresent")
    IF_NOT_PRESENT,

    @JsonProperty("Never")
    NEVER
}
