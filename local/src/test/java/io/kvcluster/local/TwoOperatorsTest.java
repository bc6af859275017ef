package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests leader election between two operator replicas that run as separate processes. */
@Tag("tier2")
class TwoOperatorsTest {
    @TempDir
    Path folder;

    @Test
    @Tag("lengthy")
    void onlyLeaseHolderWritesAndFormerLeaderExits() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 3);
                OperatorReplica first = new OperatorReplica(fleet, "op-first", folder.resolve("first.log"))) {
            await().until(() -> first.httpGet("/clusters").contains("\"clusters\""));
            try (OperatorReplica second = new OperatorReplica(fleet, "op-second", folder.resolve("second.log"))) {
                await().until(() -> second.httpGet("/health/ready").contains("UP"));
                fleet.create(0, 1);
                await().until(() -> fleet.inPhase("Ready") == 1);
                assertThat(first.writes()).isNotEmpty();
                assertThat(second.writes()).as("the standby writes nothing").isEmpty();
                await().untilAsserted(() -> assertThat(second.httpGet("/clusters"))
                        .contains("\"reason\":\"STANDBY\"", "\"leader\":\"op-first\""));
                assertThat(second.httpGet("/health/live")).contains("UP");

                first.signal("STOP");
                await().until(() -> second.httpGet("/clusters").contains("\"clusters\""));
                fleet.create(1, 2);
                await().until(() -> fleet.inPhase("Ready") == 2);
                assertThat(second.writes()).isNotEmpty();

                int before = first.writes().size();
                fleet.create(2, 3);
                first.signal("CONT");
                await().until(() -> !first.isAlive());
                await().until(() -> fleet.inPhase("Ready") == 3);
                assertThat(first.writes().subList(before, first.writes().size()).stream()
                                .filter(write -> !isFinalizer(write)))
                        .as("the former leader makes no writes based on stale state")
                        .isEmpty();
                assertThat(second.httpGet("/nodes")).contains("CLUSTER_NOT_NAMED");

                second.signal("TERM");
                await().until(() -> !second.isAlive());
                assertThat(holderOfTheLease(fleet))
                        .as("the lease is released on shutdown")
                        .isNullOrEmpty();
            }
        }
    }

    /**
     * The lease is valid for another hour, so the standby can take over only by detecting that the holder's pod is
     * gone.
     */
    @Test
    void standbyTakesOverBeforeLeaseExpiresWhenLeaderPodIsDeleted() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            List.of("op-first", "op-second")
                    .forEach(name -> client.resource(pod(name)).create());
            OperatorReplica first = new OperatorReplica(fleet, "op-first", folder.resolve("first.log"));
            try (first) {
                await().until(() -> first.httpGet("/clusters").contains("\"clusters\""));
            }
            client.leases()
                    .inNamespace("default")
                    .withName("kvcluster-operator")
                    .edit(lease -> {
                        lease.getSpec()
                                .setRenewTime(ZonedDateTime.now(ZoneOffset.UTC).plusHours(1));
                        return lease;
                    });
            try (OperatorReplica second = new OperatorReplica(fleet, "op-second", folder.resolve("second.log"))) {
                await().until(() -> second.httpGet("/clusters").contains("\"leader\":\"op-first\""));
                client.pods()
                        .inNamespace("default")
                        .withName("op-first")
                        .withGracePeriod(0)
                        .delete();
                await().until(() -> second.httpGet("/clusters").contains("\"clusters\""));
            }
        }
    }

    private static @Nullable String holderOfTheLease(FakeFleet fleet) {
        try (KubernetesClient client = fleet.client()) {
            return client.leases()
                    .inNamespace("default")
                    .withName("kvcluster-operator")
                    .get()
                    .getSpec()
                    .getHolderIdentity();
        }
    }

    private static Pod pod(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("operator")
                .withImage("operator:1")
                .endContainer()
                .endSpec()
                .build();
    }

    /**
     * The Operator SDK adds the finalizer to a new cluster before the first reconciliation. All replicas add the same
     * one, so this write is harmless.
     */
    private static boolean isFinalizer(String write) {
        return write.matches("PATCH /apis/kvcluster.io/v1beta1/namespaces/default/kvclusters/c[12]");
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100));
    }
}
