package io.kvcluster.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.EventListBuilder;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false)
class ApiServerLookupTest {
    private static final StatefulSet SET = new StatefulSetBuilder()
            .withNewMetadata()
            .withName("demo")
            .withNamespace("ns")
            .withUid("uid-demo")
            .endMetadata()
            .build();

    private KubernetesClient client;
    private KubernetesMockServer server;
    private Instant now = FakeKubernetes.NOW;

    private ApiServerLookup lookup(boolean readsNodes) {
        return new ApiServerLookup(client, readsNodes, () -> now);
    }

    @Test
    void cachesNamespaceLookupUntilExpiry() {
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns")
                .andReturn(
                        200,
                        new NamespaceBuilder()
                                .withNewMetadata()
                                .withName("ns")
                                .addToAnnotations("openshift.io/sa.scc.uid-range", "1000680000/10000")
                                .endMetadata()
                                .build())
                .once();
        ApiServerLookup site = lookup(true);
        assertThat(site.assignsUserIds("ns")).isTrue();
        assertThat(site.assignsUserIds("ns")).isTrue();
        assertThat(server.getRequestCount()).isEqualTo(1);
        now = now.plusSeconds(600);
        assertThat(site.assignsUserIds("ns"))
                .as("the cache has expired and the namespace is no longer readable")
                .isFalse();
    }

    @Test
    void cachesForbiddenLookup() {
        server.expect()
                .get()
                .withPath("/api/v1/nodes/m1")
                .andReturn(403, new StatusBuilder().withCode(403).build())
                .once();
        ApiServerLookup site = lookup(true);
        assertThat(site.nodeLabel("m1", "zone")).isEmpty();
        assertThat(site.nodeLabel("m1", "zone")).isEmpty();
        assertThat(server.getRequestCount()).isEqualTo(1);
        assertThat(lookup(false).nodeLabel("m2", "zone")).isEmpty();
        assertThat(server.getRequestCount())
                .as("a namespace-scoped operator sends no request")
                .isEqualTo(1);
    }

    @Test
    void readsKubernetesNodeLabel() {
        server.expect()
                .get()
                .withPath("/api/v1/nodes/m1")
                .andReturn(
                        200,
                        new NodeBuilder()
                                .withNewMetadata()
                                .withName("m1")
                                .addToLabels("zone", "a")
                                .endMetadata()
                                .build())
                .once();
        assertThat(lookup(true).nodeLabel("m1", "zone")).hasValue("a");
    }

    @Test
    void podCreationErrorLastsUntilAPodIsCreated() {
        Event refused = event("FailedCreate", "exceeded quota", "2026-03-01T11:00:00Z");
        Event made = event("SuccessfulCreate", "create Pod demo-0", "2026-03-01T11:05:00Z");
        eventsAre(refused);
        assertThat(lookup(true).podCreationError(SET)).hasValue("exceeded quota");
        eventsAre(refused, made);
        assertThat(lookup(true).podCreationError(SET)).isEmpty();
    }

    @Test
    void aPendingArchiveClaimIsBindableOnlyIfItWaitsForAPod() {
        assertThat(lookup(true).archiveClaim("ns", "backups")).isEmpty();
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns/persistentvolumeclaims/backups")
                .andReturn(
                        200,
                        new PersistentVolumeClaimBuilder()
                                .withMetadata(SET.getMetadata())
                                .withNewSpec()
                                .withAccessModes("ReadWriteMany")
                                .endSpec()
                                .withNewStatus()
                                .withPhase("Pending")
                                .endStatus()
                                .build())
                .always();
        eventsAre(event("ProvisioningFailed", "no such class", "2026-03-01T11:00:00Z"));
        assertThat(lookup(true).archiveClaim("ns", "backups"))
                .hasValue(new ArchiveClaim(List.of("ReadWriteMany"), false, false));
        eventsAre(event("WaitForFirstConsumer", "waiting for first consumer", "2026-03-01T11:00:00Z"));
        assertThat(lookup(true).archiveClaim("ns", "backups"))
                .hasValue(new ArchiveClaim(List.of("ReadWriteMany"), false, true));
    }

    private void eventsAre(Event... events) {
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns/events?fieldSelector=involvedObject.uid%3Duid-demo")
                .andReturn(200, new EventListBuilder().withItems(events).build())
                .once();
    }

    private static Event event(String reason, String message, String time) {
        return new EventBuilder()
                .withReason(reason)
                .withMessage(message)
                .withLastTimestamp(time)
                .build();
    }
}
