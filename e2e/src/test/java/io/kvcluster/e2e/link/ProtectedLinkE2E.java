package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Secrets;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.security.LeakCheck;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two clusters that require authentication replicate to each other with tokens that have the permission Replicate. */
@Scenario
@Tag(Scenario.LINK)
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
final class ProtectedLinkE2E {
    private static final String SECRET = "link-credentials";
    private static final String QUORUM = "consistency=quorum";
    private static final Duration ROTATION_LIMIT = Duration.ofMinutes(12);

    private final Target target;
    private final Token token = Token.generate();

    ProtectedLinkE2E(Target target) {
        this.target = target;
    }

    @Test
    void aLinkNeedsThePermissionReplicate() {
        try (Regions regions = Regions.direct(target);
                LeakCheck leaks = new LeakCheck(regions.east())) {
            Cluster east = regions.east();
            Cluster west = regions.west();
            leaks.addSecret("link", token);
            east.apply(Spec.of(target)
                    .with("partitions", 16)
                    .with("resp", Map.of())
                    .requiringAuthentication(List.of(rule("Replicate")))
                    .with("link", link(regions, "Primary", west)));
            west.apply(Spec.single(west.target())
                    .with("partitions", 16)
                    .with("resp", Map.of())
                    .requiringAuthentication(List.of(rule("Write")))
                    .with("link", link(regions, "Secondary", east)));
            writeCredentials(east, west);
            writeCredentials(west, east);
            east.awaitStatus(
                    "refused by west",
                    _ -> east.condition("Linked")
                            .filter(linked -> linked.getMessage().contains("Replicate"))
                            .isPresent());
            assertThat(east.nodes().getFirst().put("initial", "copied", QUORUM).status())
                    .isEqualTo(200);

            west.patchSpec(Serialization.asJson(Map.of("security", Map.of("access", List.of(rule("Replicate"))))));
            regions.awaitInSync();
            NodeClient primary = east.nodes().getFirst();
            NodeClient secondary = west.nodes().getFirst();
            assertThat(secondary.get("initial", QUORUM).value()).isEqualTo("copied");
            assertThat(primary.put("sync", "from east", "replication=sync").status())
                    .isEqualTo(200);
            assertThat(secondary.get("sync", QUORUM).value()).isEqualTo("from east");
            String cart = Regions.MULTI_WRITER_PREFIX + 1;
            assertThat(secondary.put(cart, "from west", "replication=sync").status())
                    .isEqualTo(200);
            assertThat(primary.get(cart, QUORUM).value()).isEqualTo("from west");
            assertThat(primary.redis("HSET session user ada")).containsExactly(":1");
            await().atMost(target.patience())
                    .until(() -> secondary.redis("HGET session user"), List.of("$ada")::equals);
            assertThat(secondary.redis("SET " + cart + " redis", "INCR count"))
                    .satisfiesExactly(
                            set -> assertThat(set).isEqualTo("+OK"),
                            incr -> assertThat(incr).startsWith("-READONLY"));
            leaks.assertNoLeak();
            deleteCredentials(regions);
        }
    }

    @Test
    void aCaRotationWaitsForTheLinkedCluster() {
        try (Regions regions = Regions.direct(target)) {
            Cluster east = regions.east();
            Cluster west = regions.west();
            east.apply(Spec.of(target)
                    .with("partitions", 8)
                    .requiringAuthentication(List.of(rule("Replicate")))
                    .with("link", link(regions, "Primary", west)));
            west.apply(Spec.of(west.target())
                    .with("partitions", 8)
                    .requiringAuthentication(List.of(rule("Replicate")))
                    .with("link", link(regions, "Secondary", east)));
            writeCredentials(east, west);
            writeCredentials(west, east);
            regions.awaitInSync();
            List<X509Certificate> oldCa = west.admin().orElseThrow().trust();

            west.annotate(Security.RENEW_ANNOTATION, Security.RENEW_CA);
            await("the rotation is held for longer than it waits for clients")
                    .during(Target.CA_ROTATION_CLIENT_WAIT.multipliedBy(2))
                    .atMost(ROTATION_LIMIT)
                    .until(() -> west.status()
                                    .map(KvClusterStatus::security)
                                    .filter(state -> Objects.equals(state.updatedPods(), 3))
                                    .isPresent()
                            && west.condition("Warning")
                                    .filter(warning -> warning.getMessage().contains("does not trust the new CA"))
                                    .isPresent());
            assertThat(east.nodes()
                            .getFirst()
                            .put("held", "value", "replication=sync")
                            .status())
                    .isEqualTo(200);

            writeCredentials(east, west);
            west.awaitStatus(
                    "at the end of its CA rotation",
                    ROTATION_LIMIT,
                    status -> status.security().caRotation() == null);
            assertThat(west.admin().orElseThrow().trust()).doesNotContainAnyElementsOf(oldCa);
            assertThat(west.blockers()).isEmpty();
            assertThat(east.nodes()
                            .getFirst()
                            .put("rotated", "value", "replication=sync")
                            .status())
                    .isEqualTo(200);
            assertThat(west.nodes().getFirst().get("rotated", QUORUM).value()).isEqualTo("value");
            deleteCredentials(regions);
        }
    }

    private static void deleteCredentials(Regions regions) {
        for (Cluster cluster : List.of(regions.east(), regions.west())) {
            cluster.target()
                    .client()
                    .secrets()
                    .inNamespace(cluster.target().namespace())
                    .withName(secretOf(cluster))
                    .delete();
        }
    }

    private Map<String, Object> rule(String permission) {
        return Map.of("user", "link", "tokenSha256", List.of(token.sha256()), "allow", List.of(permission));
    }

    private static Map<String, Object> link(Regions regions, String role, Cluster remote) {
        Map<String, Object> link = new HashMap<>(regions.link(role, remote, List.of(Regions.MULTI_WRITER_PREFIX)));
        link.put("credentialsSecret", secretOf(remote.equals(regions.east()) ? regions.west() : regions.east()));
        return link;
    }

    private static String secretOf(Cluster cluster) {
        return cluster.name() + "-" + SECRET;
    }

    /** The remote cluster's CA exists only after the operator has seen its spec. */
    private void writeCredentials(Cluster cluster, Cluster remote) {
        Credentials admin = await("the CA of " + remote.name())
                .atMost(target.patience())
                .until(remote::admin, Optional::isPresent)
                .orElseThrow();
        Secrets.write(
                cluster.target(),
                secretOf(cluster),
                new Credentials(admin.trust(), admin.serverName(), Optional.of(token), Optional.empty()).files());
    }
}
