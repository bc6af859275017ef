package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.resources.Labels;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that permission to write a KvCluster does not allow running privileged pods. */
class PrivilegesTest {
    private static final Privileges RESTRICTED = new Privileges(false);

    private static String overlay(String pod) {
        return "{replicas: 3, podTemplate: {spec: " + pod + "}}";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{hostNetwork: true}|hostNetwork: true",
                "{hostPID: true}|hostPID: true",
                "{serviceAccountName: admin}|serviceAccountName: admin",
                "{volumes: [{name: h, hostPath: {path: /}}]}|volumes: hostPath /",
                "{securityContext: {runAsUser: 0}}|securityContext.runAsUser: 0",
                "{securityContext: {runAsNonRoot: false}}|securityContext.runAsNonRoot: false",
                "{containers: [{name: storage-node, securityContext: {privileged: true}}]}|containers[storage-node].securityContext.privileged",
                "{initContainers: [{name: i, securityContext: {capabilities: {add: [SYS_ADMIN]}}}]}|initContainers[i].securityContext.capabilities.add: SYS_ADMIN",
                "{containers: [{name: s, securityContext: {allowPrivilegeEscalation: true}}]}|allowPrivilegeEscalation",
                "{containers: [{name: s, ports: [{containerPort: 1, hostPort: 1}]}]}|hostPort 1"
            })
    void rejectsEachPrivilegeWithFieldAndHelmSetting(String pod, String named) {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 3}");
        KvClusterSpec spec = FakeKubernetes.spec(overlay(pod));
        assertThat(RESTRICTED.violations(spec, world))
                .singleElement()
                .asString()
                .contains("spec.podTemplate.spec.", named, "podTemplates.privileged=true");
        assertThat(new Privileges(true).violations(spec, world)).isEmpty();
    }

    @Test
    void ordinaryOverlaysPass() {
        KvClusterSpec spec = FakeKubernetes.spec(
                overlay(
                        "{shareProcessNamespace: true, nodeSelector: {a: b}, containers: [{name: x,"
                                + " image: y, securityContext: {runAsUser: 1000, capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}}}]}"));
        assertThat(RESTRICTED.violations(spec, FakeKubernetes.justApplied("{replicas: 3}")))
                .isEmpty();
        assertThat(RESTRICTED.retainedWarning(spec)).isEmpty();
    }

    @Test
    void keepsExistingPrivilegesWithWarningAndRejectsNewOnes() {
        String had = overlay("{hostNetwork: true}");
        FakeKubernetes world = FakeKubernetes.settled(had);
        assertThat(RESTRICTED.violations(FakeKubernetes.spec(had), world)).isEmpty();
        assertThat(RESTRICTED
                        .retainedWarning(FakeKubernetes.spec(had))
                        .orElseThrow()
                        .remedy())
                .contains("podTemplates.privileged=true");
        assertThat(RESTRICTED.violations(FakeKubernetes.spec(overlay("{hostNetwork: true, hostPID: true}")), world))
                .singleElement()
                .asString()
                .contains("hostPID");
    }

    /** A user who can write the KvCluster can also write its annotations. */
    @Test
    void lastValidSpecAnnotationCannotBypassTheCheck() {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 1, replicationFactor: 3}");
        world.cluster()
                .getMetadata()
                .setAnnotations(Map.of(
                        Labels.LAST_VALID_SPEC,
                        io.fabric8.kubernetes.client.utils.Serialization.asJson(
                                FakeKubernetes.spec(overlay("{hostNetwork: true}")))));
        assertThat(SpecRules.effectiveSpec(world.cluster()).spec()).isPresent();
        assertThat(SpecRules.effectiveSpec(world.cluster(), spec -> RESTRICTED.violations(spec, world))
                        .spec())
                .isEmpty();
    }
}
