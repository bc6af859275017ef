package io.kvcluster.e2e.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives the members of each zone their own number of event loops. A pod template may not set {@code KV_LOOPS}, so each JVM is told the CPU
 * count from which a node derives that number. All pods share one template, which reads the JVM options from an annotation on each zone's
 * StatefulSet. The operator preserves annotations that it does not manage.
 */
public final class EventLoops {
    private static final String ANNOTATION = "example.com/jvm-options";
    /** More compiler threads would only compete for the CPUs that the machine really has. */
    private static final String OPTIONS = "-XX:CICompilerCount=2 -XX:ActiveProcessorCount=";
    /** By default, the extremes that a node chooses, and a number that divides no partition count. */
    private static final List<Integer> BY_ZONE = Stream.of(
                    Settings.text("loops").orElse("1,3,8").split(","))
            .map(Integer::valueOf)
            .toList();

    private EventLoops() {}

    static Spec configurable(Spec spec) {
        JsonNode template = new ObjectMapper().valueToTree(spec.fields().get("podTemplate"));
        template.withObject("/spec/containers/0")
                .withArrayProperty("env")
                .addObject()
                .put("name", "JAVA_TOOL_OPTIONS")
                .withObject("/valueFrom/fieldRef")
                .put("apiVersion", "v1")
                .put("fieldPath", "metadata.annotations['" + ANNOTATION + "']");
        return spec.with("podTemplate", template);
    }

    /** Annotates the StatefulSets of a new cluster, and deletes the pods that were created before that. */
    static void assign(Cluster cluster) {
        Target target = cluster.target();
        assertThat(target.zones())
                .as("the zones of the production configuration")
                .hasSameSizeAs(BY_ZONE);
        List<StatefulSet> sets = await("the StatefulSets of " + cluster.name())
                .atMost(target.patience())
                .until(cluster::statefulSets, found -> found.size() == BY_ZONE.size());
        for (int i = 0; i < sets.size(); i++) {
            target.client().resource(sets.get(i)).patch(PatchContext.of(PatchType.JSON_MERGE), """
                    {"spec": {"template": {"metadata": {"annotations": {"%s": "%s%d"}}}}}""".formatted(
                            ANNOTATION, OPTIONS, 2 * BY_ZONE.get(i)));
        }
        await("every pod has the annotation " + ANNOTATION)
                .atMost(target.patience())
                .until(() -> {
                    List<Pod> pods = cluster.pods();
                    pods.stream()
                            .filter(pod -> !isAssigned(pod) && pod.getMetadata().getDeletionTimestamp() == null)
                            .forEach(pod -> target.client()
                                    .resource(pod)
                                    .withGracePeriod(1)
                                    .delete());
                    return pods.stream().filter(EventLoops::isAssigned).count() == BY_ZONE.size();
                });
    }

    private static boolean isAssigned(Pod pod) {
        return pod.getMetadata().getAnnotations().containsKey(ANNOTATION);
    }

    public static void assertDifferent(Cluster cluster) {
        assertThat(cluster.nodes())
                .map(node -> node.metrics()
                        .startingWith("kvstore_loop_queue_depth{loop=\"core-")
                        .size())
                .as("the event loops of %s", cluster.podNames())
                .hasSameElementsAs(BY_ZONE);
    }
}
