package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.security.Certificates;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The CA of a cluster with a link is rotated. */
class LinkedRotationTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final String LINK = "link: {role: Primary, address: 'west:50051'}";

    private final SecuritySimulator world = SecuritySimulator.settled("security: {clientAuth: Required}, " + LINK);
    private final List<String> oldCa = publishedCas();

    @ParameterizedTest
    @ValueSource(strings = {"requested", "scheduled", "lost"})
    void waitsUntilTheLinkedClusterTrustsTheNewCa(String cause) {
        report(LinkStatus.Connection.CONNECTED, oldCa);
        switch (cause) {
            case "requested" -> world.request("ca");
            case "scheduled" -> world.after(Lifetimes.ROTATE_AFTER);
            default -> world.delete("demo-ca");
        }
        assertThat(assertHeld().remedy()).contains("ConfigMap/demo-trust", "spec.link.credentialsSecret");

        Optional<LinkStatus> outdated = world.node(2).report.link;
        report(LinkStatus.Connection.CONNECTED, publishedCas());
        world.node(2).report.link = outdated;
        assertThat(assertHeld().message()).contains("does not trust");

        report(LinkStatus.Connection.CONNECTED, publishedCas());
        assertThat(world.settleConnected().result().state().caRotation())
                .as("the remote pods that no handshake reached get as much time as clients")
                .isEqualTo("TrustingNewCa");
        assertCompletes();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCONNECTED", "REFUSED"})
    void withoutAReportOnlyAConfirmationOfThisCaEndsTheWait(LinkStatus.Connection connection) {
        report(connection, List.of());
        world.request("ca").settle();
        world.cluster.getMetadata().setAnnotations(Map.of("kvcluster.io/link-trusts-ca", oldCa.getFirst()));
        Wait held = assertHeld();
        String newCa = publishedCas().getLast();
        assertThat(held.message()).contains("no node");
        assertThat(held.remedy()).endsWith("kvcluster.io/link-trusts-ca=" + newCa);
        world.cluster.getMetadata().setAnnotations(Map.of("kvcluster.io/link-trusts-ca", newCa));
        assertCompletes();
    }

    @Test
    void aLinkThatDoesNotUseTheOldCaIsNotAwaited() {
        report(LinkStatus.Connection.CONNECTED, List.of("none"));
        world.request("ca");
        assertCompletes();
    }

    @Test
    void theLinkedClusterCannotLetTheCertificateExpire() {
        report(LinkStatus.Connection.CONNECTED, oldCa);
        world.delete("demo-ca").settle().after(Duration.ofDays(357)).settleConnected();
        assertThat(world.result().state().caRotation()).isEqualTo("TrustingNewCa");
        world.after(Duration.ofDays(1)).settleConnected();
        assertThat(world.reasons()).contains("CaRotationForced", "CaRotationCompleted");
    }

    @Test
    void aLostCaIsAWarningWithoutALinkToo() {
        world.spec("security: {}").delete("demo-ca").settle().restartOperator().settle();
        assertThat(world.result().waits()).singleElement().satisfies(wait -> {
            assertThat(wait.name()).isEqualTo("CaLost");
            assertThat(wait.has(Check.Effect.WARNING)).isTrue();
            assertThat(wait.remedy()).contains(world.now.plus(MONTH).toString());
        });
        assertCompletes();
    }

    /** Until a forced recovery, pods on empty volumes have no ring, and therefore report no link. */
    @Test
    void theLossOfAllVolumesEndsNeitherTheWaitNorClientAuth() {
        world.spec(LINK).request("ca").settle();
        report(LinkStatus.Connection.CONNECTED, publishedCas());
        world.settle();
        List.copyOf(world.nodes.keySet()).forEach(world::restartPod);
        world.restartOperator();
        assertHeld();
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
        report(LinkStatus.Connection.CONNECTED, publishedCas());
        assertCompletes();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
    }

    private Wait assertHeld() {
        SecurityResult result = world.settle().after(MONTH).settleConnected().result();
        assertThat(result.state().caRotation()).isEqualTo("TrustingNewCa");
        Wait held = result.waits().getLast();
        assertThat(held.name()).isEqualTo("CaRotationHeld");
        assertThat(held.has(Check.Effect.WARNING)).isTrue();
        return held;
    }

    private void assertCompletes() {
        assertThat(world.settleConnected()
                        .after(MONTH)
                        .settleConnected()
                        .result()
                        .waits())
                .isEmpty();
        assertThat(publishedCas()).hasSize(1).isNotEqualTo(oldCa);
    }

    private List<String> publishedCas() {
        return world.credentials("demo-trust").trust().stream()
                .map(Certificates::fingerprint)
                .toList();
    }

    private void report(LinkStatus.Connection connection, List<String> trusted) {
        LinkStatus status = LinkStatus.newBuilder()
                .setConnection(connection)
                .addAllRemoteTrustedCas(trusted)
                .build();
        world.nodes.values().forEach(node -> node.report.link = Optional.of(status));
    }
}
