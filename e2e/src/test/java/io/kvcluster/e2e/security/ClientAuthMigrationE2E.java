package io.kvcluster.e2e.security;

import static io.kvcluster.e2e.security.SecuredCluster.assertRefused;
import static io.kvcluster.e2e.security.SecuredCluster.assertServed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServicePort;
import io.kvcluster.client.Level;
import io.kvcluster.crd.Security.ClientAuth;
import io.kvcluster.crd.SecurityState.PeerTlsStage;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.ReleasedClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster without {@code spec.security} starts with strict peer TLS, serves today's clients, and is then protected under load. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.TIER_2)
final class ClientAuthMigrationE2E {
    private static final String REJECTIONS = "kvstore_auth_rejections_total";
    private static final String QUORUM = "consistency=quorum";

    private final Target target;
    private final Cluster cluster;
    private final SecuredCluster secured;
    private final User user = User.of("orders", "migration-");

    @TempDir
    private Path directory;

    ClientAuthMigrationE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "migration");
        this.secured = new SecuredCluster(cluster);
    }

    @Test
    void clientAuthGoesFromDisabledToRequiredAndTheCertificateIsRenewedWithoutAFailedOperation() throws Exception {
        try (LeakCheck leaks = new LeakCheck(cluster)) {
            leaks.addSecret(user.name(), user.token());
            cluster.apply(Spec.of(target).with("partitions", 16));
            secured.awaitStage(PeerTlsStage.STRICT);
            Map<String, String> pods = cluster.incarnations();
            assertThat(secured.condition().getStatus()).isEqualTo("False");
            assertThat(secured.condition().getMessage()).contains("clientAuth");
            releasedClientWorks();

            try (MixedLoad anonymous = new MixedLoad(target, "permissive", cluster::connect)) {
                anonymous.during(
                        "permissive", () -> secured.setClientAuth(ClientAuth.PERMISSIVE, List.of(user.rule())));
                anonymous.assertNoFailure();
            }
            long counted = secured.sum(REJECTIONS, "enforced=\"false\"");
            assertThat(counted).as("anonymous requests that Permissive counted").isPositive();

            Credentials credentials = secured.credentials(user.token());
            try (MixedLoad load = new MixedLoad(target, "migration", () -> cluster.connect(credentials))) {
                load.during("required", () -> secured.setClientAuth(ClientAuth.REQUIRED, List.of(user.rule())));
                leaks.collect();
                load.during("renewal", secured::renewCertificate);
                load.assertNoFailure();
            }
            assertThat(secured.sum(REJECTIONS, "reason=\"FORBIDDEN\""))
                    .as("forbidden requests of the updated clients")
                    .isZero();
            assertThat(secured.condition().getStatus()).isEqualTo("True");
            onlyTheRuleIsServed(leaks);
            servicesDeclareTheTlsPortAsTcp();
            assertThat(cluster.incarnations()).isEqualTo(pods);
            leaks.assertNoLeak();
        }
        cluster.delete();
    }

    /** A service mesh would otherwise expect plaintext HTTP/2 on a port named grpc. */
    private void servicesDeclareTheTlsPortAsTcp() {
        assertThat(target.client()
                        .services()
                        .inNamespace(target.namespace())
                        .withLabel("kvcluster.io/cluster", cluster.name())
                        .list()
                        .getItems())
                .flatExtracting(service -> service.getSpec().getPorts())
                .filteredOn(port -> port.getPort() == 50051)
                .extracting(ServicePort::getAppProtocol)
                .containsExactly("tcp", "tcp");
    }

    private void releasedClientWorks() throws Exception {
        try (ReleasedClient client = ReleasedClient.of(Release.PREVIOUS, directory, cluster.seeds())) {
            for (Level level : List.of(Level.QUORUM, Level.STRONG)) {
                client.put("released", level.label(), level);
                assertThat(client.get("released", level)).isEqualTo(level.label());
            }
        }
        assertThat(cluster.nodes().getFirst().get("released", QUORUM).value()).isEqualTo("strong");
    }

    private void onlyTheRuleIsServed(LeakCheck leaks) {
        Token unknown = Token.generate();
        leaks.addSecret("unknown", unknown);
        for (NodeClient node : cluster.nodes()) {
            NodeClient authenticated = node.as(secured.credentials(user.token()));
            assertServed(authenticated.put(user.prefix() + "key", "value", QUORUM));
            NodeClient.Response forbidden = authenticated.get("released", QUORUM);
            NodeClient.Response unauthenticated =
                    node.as(secured.credentials(unknown)).get("released", QUORUM);
            assertRefused(forbidden, 403, "FORBIDDEN");
            assertRefused(unauthenticated, 401, "UNAUTHENTICATED");
            assertRefused(node.as(secured.anonymous()).get("released", QUORUM), 401, "UNAUTHENTICATED");
            assertRefused(node.plaintext().get("released", QUORUM), 403, "TLS_REQUIRED");
            leaks.addOutput("error responses", forbidden.text() + unauthenticated.text());
        }
    }
}
