package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.observation.Wait;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that pod states are reported in the cluster status with their cause and the spec field to fix. */
class PodProblemsTest {
    private static final String SPEC = "{replicas: 3}";

    private static List<Wait> problems(FakeKubernetes world) {
        List<Wait> waits = new ArrayList<>();
        PodProblems.plan(world.observe(), waits);
        return waits;
    }

    private static FakeKubernetes container(FakeKubernetes world, String pod, ContainerStatusBuilder status) {
        return world.notReady(pod)
                .pod(
                        pod,
                        old -> new PodBuilder(old)
                                .editStatus()
                                .withContainerStatuses(
                                        status.withName("storage-node").build())
                                .endStatus()
                                .build());
    }

    private static ContainerStatusBuilder waiting(String reason, String message) {
        return new ContainerStatusBuilder()
                .withImage("node:9.9-typo")
                .withNewState()
                .withNewWaiting(message, reason)
                .endState();
    }

    @Test
    void healthyClusterHasNoProblems() {
        assertThat(problems(FakeKubernetes.settled(SPEC))).isEmpty();
    }

    @Test
    void reportsImagePullFailureOnceForAllPods() {
        FakeKubernetes world = FakeKubernetes.started(SPEC);
        for (String pod : List.of("demo-0", "demo-1", "demo-2")) {
            container(world, pod, waiting("ImagePullBackOff", "Back-off pulling image of " + pod));
        }
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.object()).isEqualTo("Pod/demo-0");
            assertThat(wait.message())
                    .isEqualTo("failed to pull image node:9.9-typo (ImagePullBackOff) for demo-0 and 2 more:"
                            + " Back-off pulling image of demo-0");
            assertThat(wait.remedy()).contains("spec.image");
        });
    }

    @Test
    void anImagePullFailureKeepsTheKubeletsReasonAndMessage() {
        FakeKubernetes world = container(
                FakeKubernetes.started(SPEC),
                "demo-1",
                waiting("ErrImagePull", "pull access denied for node:9.9-typo"));
        assertThat(problems(world))
                .singleElement()
                .extracting(Wait::message)
                .isEqualTo("failed to pull image node:9.9-typo (ErrImagePull) for demo-1:"
                        + " pull access denied for node:9.9-typo");
    }

    @Test
    void longImagePullFailureKeepsTheCauseAtItsEnd() {
        String message = "rpc error: " + "failed to resolve reference: ".repeat(40) + "no such host";
        FakeKubernetes world = container(FakeKubernetes.started(SPEC), "demo-1", waiting("ErrImagePull", message));
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.message()).contains("rpc error: ", "…").endsWith("no such host");
            assertThat(wait.message() + wait.remedy()).as("fits in an event").hasSizeLessThan(900);
        });
    }

    @Test
    void oomKillNamesTheMemoryLimit() {
        FakeKubernetes world = container(
                FakeKubernetes.started(SPEC),
                "demo-1",
                waiting("CrashLoopBackOff", "back-off 10s")
                        .withNewLastState()
                        .withNewTerminated()
                        .withReason("OOMKilled")
                        .withExitCode(137)
                        .endTerminated()
                        .endLastState());
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.name()).isEqualTo("PodOutOfMemory");
            assertThat(wait.remedy()).contains("spec.resources.limits.memory", "512Mi");
        });
    }

    @Test
    void reportsExitCodeAndLastOutput() {
        FakeKubernetes world = container(
                FakeKubernetes.started(SPEC),
                "demo-1",
                waiting("CrashLoopBackOff", "back-off 10s")
                        .withNewLastState()
                        .withNewTerminated()
                        .withExitCode(4)
                        .withMessage("starting\nthis store belongs to another cluster\n")
                        .endTerminated()
                        .endLastState());
        assertThat(problems(world))
                .singleElement()
                .satisfies(wait -> assertThat(wait.message())
                        .endsWith("exited with code 4, last output: this store belongs to another cluster"));
    }

    @Test
    void theLastOutputIsNotTheCauseOfAKill() {
        FakeKubernetes world = container(
                FakeKubernetes.started(SPEC),
                "demo-1",
                new ContainerStatusBuilder()
                        .withNewLastState()
                        .withNewTerminated()
                        .withExitCode(137)
                        .withMessage("level=INFO event=admin_call\n")
                        .endTerminated()
                        .endLastState());
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.message()).endsWith("exited with code 137 (SIGKILL)");
            assertThat(wait.remedy()).contains("kubectl describe pod demo-1").doesNotContain("reported error");
        });
    }

    @Test
    void aPodThatEndsWithAnotherImageMayHaveBeenDowngraded() {
        FakeKubernetes world = container(
                FakeKubernetes.settled(SPEC),
                "demo-1",
                new ContainerStatusBuilder()
                        .withNewState()
                        .withNewTerminated()
                        .withExitCode(1)
                        .endTerminated()
                        .endState());
        assertThat(problems(world).getFirst().remedy()).startsWith("fix the reported error");

        world.pod(
                "demo-1",
                old -> new PodBuilder(old)
                        .withNewSpec()
                        .addNewContainer()
                        .withName("storage-node")
                        .withImage("node:old")
                        .endContainer()
                        .endSpec()
                        .build());

        assertThat(problems(world).getFirst().remedy()).contains("set spec.image back", "fix the reported error");
    }

    @Test
    void anEarlierExitIsNoProblemOnceTheNodeWarmsUp() {
        FakeKubernetes world = container(
                FakeKubernetes.settled(SPEC),
                "demo-1",
                new ContainerStatusBuilder()
                        .withNewLastState()
                        .withNewTerminated()
                        .withExitCode(137)
                        .endTerminated()
                        .endLastState());
        assertThat(problems(world)).extracting(Wait::name).containsExactly("PodEnds");
        assertThat(problems(world.warmingUp("demo-1"))).isEmpty();
    }

    @Test
    void reportsWhyAPodIsUnschedulable() {
        FakeKubernetes world = FakeKubernetes.started(SPEC)
                .pod(
                        "demo-2",
                        old -> new PodBuilder(old)
                                .editStatus()
                                .withConditions()
                                .addNewCondition()
                                .withType("PodScheduled")
                                .withStatus("False")
                                .withReason("Unschedulable")
                                .withMessage("0/3 nodes are available: 3 Insufficient cpu.")
                                .endCondition()
                                .endStatus()
                                .build());
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.message()).contains("Insufficient cpu");
            assertThat(wait.remedy()).contains("spec.resources.requests");
        });
    }

    @Test
    void reportsPodCreationErrorOfTheStatefulSet() {
        FakeKubernetes world = FakeKubernetes.started(SPEC).podGone("demo-2");
        world.lookup().failPodCreation("demo", "pods \"demo-2\" is forbidden: exceeded quota: small");
        assertThat(problems(world)).singleElement().satisfies(wait -> {
            assertThat(wait.object()).isEqualTo("StatefulSet/demo");
            assertThat(wait.message()).contains("exceeded quota: small");
        });
        assertThat(problems(FakeKubernetes.started(SPEC))).isEmpty();
    }

    @Test
    void validationRejectsSpecsThatYieldInvalidPods() {
        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("""
                        {podTemplate: {metadata: {labels: {team: this-value-is-much-longer-than-the-sixty-three-characters-of-a-label}}}}
                        """), null))
                .singleElement()
                .asString()
                .startsWith("spec.podTemplate.metadata.labels.team is this-value");
        assertThat(SpecRules.problems(
                        "demo", FakeKubernetes.spec("{podTemplate: {spec: {containers: [{name: kvcluster}]}}}"), null))
                .singleElement()
                .asString()
                .startsWith("spec.podTemplate.spec.containers[kvcluster] has no image")
                .contains("storage-node");
        assertThat(SpecRules.problems(
                        "demo",
                        FakeKubernetes.spec("{resources: {requests: {memory: 2Gi}, limits: {memory: 1Gi}}}"),
                        null))
                .containsExactly("spec.resources.requests.memory is 2Gi but must be at most the limit, 1Gi");
    }
}
