package io.kvcluster.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Operators that are deployed in one namespace may run side by side only if their watched namespaces do not overlap.
 */
@EnableKubernetesMockClient(crud = true, https = false)
class SharedLeaseTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private KubernetesClient client;

    private boolean isHeldByOverlappingOperator(String holderWatches, Instant renewed) {
        client.resource(new LeaseBuilder()
                        .withNewMetadata()
                        .withName("kvcluster-operator")
                        .withNamespace("sys")
                        .endMetadata()
                        .withNewSpec()
                        .withHolderIdentity("other")
                        .withLeaseDurationSeconds(15)
                        .withRenewTime(renewed.atZone(ZoneOffset.UTC))
                        .endSpec()
                        .build())
                .createOr(io.fabric8.kubernetes.client.dsl.NonDeletingOperation::update);
        client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withName("other")
                        .withNamespace("sys")
                        .endMetadata()
                        .withNewSpec()
                        .addNewContainer()
                        .withName("operator")
                        .addNewEnv()
                        .withName("KV_WATCH_NAMESPACES")
                        .withValue(holderWatches)
                        .endEnv()
                        .endContainer()
                        .endSpec()
                        .build())
                .createOr(io.fabric8.kubernetes.client.dsl.NonDeletingOperation::update);
        StoredLease stored = new StoredLease(client, new OperatorConfig.Lease(SharedLease.NAME, "sys", "me"));
        return new SharedLease(client, stored, Set.of("a", "b"), () -> NOW).isHeldByOverlappingOperator();
    }

    @Test
    void detectsLeaseHolderWithOverlappingNamespaces() {
        assertThat(isHeldByOverlappingOperator("", NOW)).as("everything").isTrue();
        assertThat(isHeldByOverlappingOperator("b,c", NOW))
                .as("one shared namespace")
                .isTrue();
        assertThat(isHeldByOverlappingOperator("c", NOW)).as("others").isFalse();
        assertThat(isHeldByOverlappingOperator("", NOW.minusSeconds(16)))
                .as("the lease has expired")
                .isFalse();
    }

    @Test
    void missingLeaseIsNotAnOverlap() {
        StoredLease stored = new StoredLease(client, new OperatorConfig.Lease(SharedLease.NAME, "sys", "me"));
        assertThat(new SharedLease(client, stored, Set.of("a"), () -> NOW).isHeldByOverlappingOperator())
                .isFalse();
    }
}
