package io.kvcluster.local.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CreationBackOffTest {
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final InstantSource time = now::get;
    private final CreationBackOff backOff = new CreationBackOff(time.withZone(ZoneOffset.UTC));

    private static ObjectNode set(int generation) {
        ObjectNode set = Json.object();
        Json.metadata(set).put("uid", "u").put("generation", generation);
        return set;
    }

    @Test
    void backsOffUntilDelayElapsesOrStatefulSetChanges() {
        backOff.recordFailure(set(1), "a-0");
        assertThat(backOff.isBackingOff(set(1), "a-0")).isTrue();
        assertThat(backOff.isBackingOff(set(1), "a-1")).isFalse();
        assertThat(backOff.isBackingOff(set(2), "a-0")).as("corrected").isFalse();
        now.set(Instant.EPOCH.plusSeconds(5));
        assertThat(backOff.isBackingOff(set(1), "a-0")).isFalse();
    }
}
