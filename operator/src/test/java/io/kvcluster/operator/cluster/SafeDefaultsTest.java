package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.kvcluster.crd.UnsafeSetting;
import io.kvcluster.operator.observation.SpecRules;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SafeDefaultsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                         | quorum   | false
            {quorums: {read: 2, write: 2}}                             | quorum   | false
            {quorums: {read: 1, write: 3}}                             | eventual | false
            {quorums: {write: 3}}                                      | eventual | false
            {defaultConsistency: Eventual}                             | eventual | false
            {defaultConsistency: Quorum, quorums: {read: 1, write: 3}} | quorum   | true
            {mode: SingleLeader, quorums: {write: 3}}                  | quorum   | false
            {mode: SingleLeader, quorums: {read: 1, write: 3}}         | eventual | false
            {mode: SingleLeader, quorums: {read: 3}}                   | quorum   | true
            """)
    void theDefaultLevelIsQuorumUnlessOtherQuorumsAreDeclared(String spec, String level, boolean warns) {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec);
        cluster.run();

        assertThat(cluster.ring().defaults().getConsistency()).isEqualTo(level);
        assertThat(warning(cluster).getMessage().contains("spec.quorums")).isEqualTo(warns);
    }

    @Test
    void theStatusNamesTheStoredDefaultsOfAnEarlierRelease() {
        ClusterSimulator cluster = ClusterSimulator.settled(
                "{defaultConsistency: Eventual, resp: {pipelineOrder: PerKey, splitLargeTransactions: true}}");
        cluster.run();

        assertThat(cluster.status().unsafeSettings())
                .extracting(UnsafeSetting::field)
                .containsExactly(
                        "spec.security.clientAuth",
                        "spec.defaultConsistency",
                        "spec.resp.pipelineOrder",
                        "spec.resp.splitLargeTransactions");

        cluster.applySpec("{resp: {}}").run();
        assertThat(cluster.status().unsafeSettings())
                .extracting(UnsafeSetting::field)
                .containsExactly("spec.security.clientAuth");
    }

    @Test
    void anInvalidEditOfAPausedClusterFallsBackToThePausedSpec() {
        ClusterSimulator cluster = ClusterSimulator.settled("{}");
        cluster.applySpec("{paused: true}").run();

        cluster.applySpec("{paused: true, replicationFactor: 7}").run();

        assertThat(SpecRules.effectiveSpec(cluster.world.cluster())
                        .spec()
                        .orElseThrow()
                        .paused())
                .isTrue();
    }

    @Test
    void theNetworkPolicyAdmitsTheListedSourcesBesidesTheClusterAndTheOperator() {
        ClusterSimulator cluster = ClusterSimulator.settled("{}");
        assertThat(clientSources(cluster)).isEmpty();

        cluster.applySpec("{networkPolicy: {from: [{ipBlock: {cidr: 10.0.0.0/8}}]}}")
                .run();
        assertThat(clientSources(cluster)).hasSize(3);
        assertThat(clientSources(cluster).getLast().getIpBlock().getCidr()).isEqualTo("10.0.0.0/8");

        cluster.applySpec("{networkPolicy: {}}").run();
        assertThat(clientSources(cluster)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {namespaceSelector: {matchLabel: {team: a}}}    | has the field matchLabel
            {podSelecter: {}}                               | has the field podSelecter
            {}                                              | must have either ipBlock
            {podSelector: {}, ipBlock: {cidr: 10.0.0.0/8}}  | must have either ipBlock
            {podSelector: [a]}                              | is not a source of a NetworkPolicy
            """)
    void aMistakenSourceIsNotApplied(String source, String problem) {
        ClusterSimulator cluster = ClusterSimulator.settled("{networkPolicy: {}}");

        cluster.applySpec("{networkPolicy: {from: [" + source + "]}}").run();

        assertThat(warning(cluster).getMessage()).contains("spec.networkPolicy.from[0] " + problem);
        assertThat(clientSources(cluster)).hasSize(2);
    }

    private static List<NetworkPolicyPeer> clientSources(ClusterSimulator cluster) {
        return cluster.world
                .all(NetworkPolicy.class)
                .getFirst()
                .getSpec()
                .getIngress()
                .getFirst()
                .getFrom();
    }

    private static Condition warning(ClusterSimulator cluster) {
        return cluster.status().conditions().stream()
                .filter(condition -> condition.getType().equals("Warning"))
                .findFirst()
                .orElseThrow();
    }
}
