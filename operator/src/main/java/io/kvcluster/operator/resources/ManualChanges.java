package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.kvcluster.crd.KvCluster;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes a manual change that the operator has reverted, with the field of the KvCluster to use instead. */
public final class ManualChanges {
    /** The reason of the event. */
    public static final String REASON = "ManualChangeReverted";

    private static final int MAX_PATHS = 5;

    /** @param place matches the start of a kind followed by a path */
    private record Advice(Pattern place, String text) {
        Advice(String place, String text) {
            this(Pattern.compile(place), text);
        }
    }

    private static final String CONTAINER = "StatefulSet.spec.template.spec.containers\\[0]";

    /** The first match applies. The kind Client stands for the client Service. */
    private static final List<Advice> ADVICE = List.of(
            new Advice(
                    ".*\\.(labels|annotations)\\.kvcluster\\.io/",
                    "the operator needs this entry; add your own with spec.commonMetadata"),
            use("Client.metadata.labels", "spec.service.labels or spec.commonMetadata.labels"),
            use("Client.metadata.annotations", "spec.service.annotations or spec.commonMetadata.annotations"),
            use("\\w+.metadata.labels", "spec.commonMetadata.labels"),
            use(
                    "ServiceAccount.metadata.annotations",
                    "spec.commonMetadata.annotations or spec.backup.s3.serviceAccountAnnotations"),
            use("\\w+.metadata.annotations", "spec.commonMetadata.annotations"),
            use("Client.spec.type", "spec.service.type"),
            use("Client.spec.loadBalancerSourceRanges", "spec.service.loadBalancerSourceRanges"),
            use("Client.spec.externalTrafficPolicy", "spec.service.externalTrafficPolicy"),
            use("Client.spec.ports\\[\\d+].nodePort", "spec.service.nodePorts"),
            new Advice(
                    "Client|Service\\.",
                    "spec.service configures the client Service; for other settings, create a Service of your own"),
            use("StatefulSet.spec.replicas", "spec.replicas or spec.stopped"),
            use(CONTAINER + ".imagePullPolicy", "spec.imagePullPolicy"),
            use(CONTAINER + ".image", "spec.image"),
            use(CONTAINER + ".resources", "spec.resources"),
            use("StatefulSet.spec.template", "spec.podTemplate"),
            new Advice(
                    "PodDisruptionBudget",
                    "the budget follows from spec.replicas, spec.replicationFactor and spec.quorums"),
            new Advice(
                    "NetworkPolicy",
                    "the spec has no field for this; to admit more traffic, create a NetworkPolicy of your own"));

    private static final String NO_FIELD = "the spec has no field for this; spec.paused suspends the operator";

    private ManualChanges() {}

    /** @param paths the changed fields, each starting with a dot */
    public static String reverted(KvCluster cluster, String kind, String name, List<String> paths) {
        String role = kind.equals("Service")
                        && name.equals(Names.clientService(cluster.getMetadata().getName()))
                ? "Client"
                : kind;
        List<String> shown = paths.stream().limit(MAX_PATHS).toList();
        return "reverted a manual change of " + kind + "/" + name + " at "
                + shown.stream().map(path -> path.substring(1)).collect(Collectors.joining(", ")) + ": "
                + shown.stream().map(path -> advice(role + path)).distinct().collect(Collectors.joining("; "));
    }

    public static String recreated(KvCluster cluster, HasMetadata object) {
        return "recreated the missing " + object.getKind() + "/"
                + object.getMetadata().getName() + ": it exists as long as KvCluster/"
                + cluster.getMetadata().getName() + " does"
                + (object instanceof Service ? "; spec.service configures the client Service" : "");
    }

    private static Advice use(String place, String fields) {
        return new Advice(place, "set " + fields + " of the KvCluster instead");
    }

    private static String advice(String place) {
        return ADVICE.stream()
                .filter(advice -> advice.place().matcher(place).lookingAt())
                .map(Advice::text)
                .findFirst()
                .orElse(NO_FIELD);
    }
}
