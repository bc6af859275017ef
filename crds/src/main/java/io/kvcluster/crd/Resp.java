package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import org.jspecify.annotations.Nullable;

/** The Redis port. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Resp(
        @JsonPropertyDescription(
                "Strict: the commands of a connection take effect in the order in which they were sent, as in Redis. PerKey: pipelined commands keep their order only if they share a key, which is faster.")
        @Default("Strict")
        PipelineOrder pipelineOrder,

        @JsonPropertyDescription(
                "Allows FLUSHALL, and FLUSHDB in database 0. They also delete the keys of gRPC and HTTP clients.")
        @Default("false")
        Boolean allowFlushAll,

        @JsonPropertyDescription(
                "Runs an EXEC, MSET or DEL that exceeds the limits of a transaction in consecutive parts, which are not atomic together. Otherwise it fails.")
        @Default("false")
        Boolean splitLargeTransactions,

        @JsonPropertyDescription(
                "Allows Lua scripts for every client. They run in native code inside the nodes, so prefer to grant the permission Script to trusted identities.")
        @Default("false")
        Boolean scripts) {

    /** The order in which the commands of one connection take effect. */
    public enum PipelineOrder {
        @JsonProperty("PerKey")
        PER_KEY,
        @JsonProperty("Strict")
        STRICT
    }

    public Resp(
            @Nullable PipelineOrder pipelineOrder,
            @Nullable Boolean allowFlushAll,
            @Nullable Boolean splitLargeTransactions,
            @Nullable Boolean scripts) {
        this.pipelineOrder = pipelineOrder == null ? PipelineOrder.STRICT : pipelineOrder;
        this.allowFlushAll = Boolean.TRUE.equals(allowFlushAll);
        this.splitLargeTransactions = Boolean.TRUE.equals(splitLargeTransactions);
        this.scripts = Boolean.TRUE.equals(scripts);
    }
}
