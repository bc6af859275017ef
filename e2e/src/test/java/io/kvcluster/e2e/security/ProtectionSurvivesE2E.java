package io.kvcluster.e2e.security;

import static io.kvcluster.e2e.security.SecuredCluster.assertRefused;
import static io.kvcluster.e2e.security.SecuredCluster.assertServed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.Security;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.scenario.LostVolumes;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster stays protected through incidents, although its manifest does not set clientAuth. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
final class ProtectionSurvivesE2E {
    private static final String QUORUM = "consistency=quorum";

    private final Cluster cluster;
    private final SecuredCluster secured;
    private final Spec manifest;

    ProtectionSurvivesE2E(Target target) {
        this.cluster = new Cluster(target, "survives");
        this.secured = new SecuredCluster(cluster);
        this.manifest = Spec.of(target).without("topology").with("partitions", 8);
    }

    @Test
    void aRecreationAndThenAForcedRecoveryDuringACaRotation() {
        cluster.apply(manifest.with("storage", Map.of("size", "256Mi", "reclaim", "Retain"))
                .requiringAuthentication(List.of()));
        cluster.awaitSettled();
        cluster.nodes().forEach(node -> assertServed(node.put("key", "value", QUORUM)));
        cluster.delete();

        cluster.apply(manifest);
        assertProtected();

        // After the loss of the CA, the first step lasts until a rotation is requested.
        cluster.target()
                .client()
                .secrets()
                .inNamespace(cluster.target().namespace())
                .withName(cluster.name() + "-ca")
                .delete();
        awaitBlocker("CaLost");
        assertThat(cluster.condition("Warning").orElseThrow().getReason()).isEqualTo("CaLost");
        LostVolumes.lose(cluster, cluster.podNames().subList(0, 2));
        awaitBlocker("RecoveryAvailable");
        cluster.annotate(
                "kvcluster.io/force-recovery",
                Long.toString(cluster.ring().orElseThrow().epoch()));
        cluster.awaitAvailable();
        assertThat(secured.state().caRotation()).isEqualTo("TrustingNewCa");
        cluster.annotate(Security.RENEW_ANNOTATION, Security.RENEW_CA);
        secured.awaitApplied("at the end of its CA rotation", state -> state.caRotation() == null);
        assertProtected();
        cluster.delete();
    }

    private void awaitBlocker(String check) {
        cluster.awaitStatus(
                "reporting " + check,
                Duration.ofMinutes(5),
                status -> status.blockedBy().stream()
                        .anyMatch(blocker -> blocker.check().equals(check)));
    }

    private void assertProtected() {
        secured.awaitApplied("protected", state -> state.clientAuth() == Security.ClientAuth.REQUIRED);
        for (NodeClient node : cluster.nodes()) {
            assertRefused(node.plaintext().get("key", QUORUM), 403, "TLS_REQUIRED");
            assertThat(node.as(cluster.admin().orElseThrow()).get("key", QUORUM).value())
                    .isEqualTo("value");
        }
    }
}
