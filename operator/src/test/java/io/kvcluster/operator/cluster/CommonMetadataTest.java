package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.resources.PodSettings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonMetadataTest {
    private static final String LABELLED =
            "{commonMetadata: {labels: {team: pay, tier: db}, annotations: {owner: ada}}}";
    private static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

    private final ClusterSimulator cluster = ClusterSimulator.settled("{}");

    @Test
    void reachesEveryExistingObjectAndLeavesItAgainWithoutARestart() {
        List<ObjectMeta> before = metadata();

        cluster.applySpec(LABELLED).run();
        assertThat(metadata()).hasSize(13).allSatisfy(each -> {
            assertThat(each.getLabels()).containsEntry("team", "pay").containsEntry("tier", "db");
            assertThat(each.getAnnotations()).containsEntry("owner", "ada");
        });

        cluster.applySpec("{commonMetadata: {labels: {team: ops}}}").run();
        assertThat(metadata()).allSatisfy(each -> {
            assertThat(each.getLabels()).containsEntry("team", "ops").doesNotContainKey("tier");
            assertThat(each.getAnnotations()).doesNotContainKey("owner");
        });

        cluster.applySpec("{}").run();
        assertThat(metadata())
                .usingRecursiveFieldByFieldElementComparatorOnFields("name", "labels", "annotations")
                .containsExactlyInAnyOrderElementsOf(before);
        assertThat(cluster.startedPods).isEmpty();
    }

    /** An admission policy may refuse an object that lacks a label. */
    @Test
    void newObjectsHaveTheEntriesWhenTheyAreCreated() {
        Plan plan = new Planner(PodSettings.of(FakeKubernetes.IMAGE))
                .plan(FakeKubernetes.justApplied(LABELLED).observe());

        assertThat(plan.steps().stream().flatMap(step -> switch (step) {
                    case Step.Create(StatefulSet set, int _) ->
                        Stream.of(
                                set.getMetadata(),
                                set.getSpec().getTemplate().getMetadata(),
                                set.getSpec()
                                        .getVolumeClaimTemplates()
                                        .getFirst()
                                        .getMetadata());
                    case Step.Create create -> Stream.of(create.desired().getMetadata());
                    case Step.CreateRingMap(ConfigMap map) -> Stream.of(map.getMetadata());
                    default -> Stream.<ObjectMeta>empty();
                }))
                .hasSize(9)
                .allSatisfy(each -> assertThat(each.getLabels()).containsEntry("team", "pay"));
    }

    @Test
    void thePodTemplateAndTheServiceTakePrecedence() {
        cluster.applySpec(
                        "{commonMetadata: {labels: {team: pay}}, service: {labels: {team: edge}}, podTemplate: {metadata: {labels: {team: db}}}}")
                .run();

        assertThat(cluster.world.all(Pod.class))
                .extracting(pod -> pod.getMetadata().getLabels().get("team"))
                .containsOnly("db");
        assertThat(cluster.world.all(Service.class))
                .extracting(each -> each.getMetadata().getLabels().get("team"))
                .containsExactlyInAnyOrder("edge", "pay");
    }

    @Test
    void aPvcStaysProtectedFromArgoCd() {
        cluster.applySpec("{commonMetadata: {annotations: {" + SYNC_OPTIONS + ": Validate=false}}}")
                .run();
        assertThat(syncOptions()).containsOnly("Validate=false,Prune=false,Delete=false");

        cluster.applySpec("{}").reconcile();
        assertThat(syncOptions()).containsOnly("Prune=false,Delete=false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {labels: {kvcluster.io/cluster: other}}               | labels names kvcluster.io/cluster, which the operator or Kubernetes manages
            {labels: {app.kubernetes.io/instance: other}}         | labels names app.kubernetes.io/instance, which
            {labels: {controller-revision-hash: x}}               | labels names controller-revision-hash, which
            {labels: {team: two words}}                           | labels.team is two words but must have at most 63
            {labels: {a/b/c: x}}                                  | labels names a/b/c, but a key must be
            {annotations: {kvcluster.io/pod-hash: x}}             | annotations names kvcluster.io/pod-hash, which
            {annotations: {pv.kubernetes.io/bind-completed: x}}   | annotations names pv.kubernetes.io/bind-completed, which
            """)
    void rejectsReservedAndMalformedEntries(String metadata, String problem) {
        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("{commonMetadata: " + metadata + "}"), null))
                .singleElement()
                .asString()
                .startsWith("spec.commonMetadata." + problem);
    }

    private List<String> syncOptions() {
        return cluster.world.claims().values().stream()
                .map(claim -> claim.getMetadata().getAnnotations().get(SYNC_OPTIONS))
                .toList();
    }

    private List<ObjectMeta> metadata() {
        return cluster.world.all(HasMetadata.class).stream()
                .map(object -> new ObjectMetaBuilder(object.getMetadata()).build())
                .toList();
    }
}
