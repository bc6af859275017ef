package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.Link;
import io.kvcluster.operator.observation.Confirmation;
import java.util.Optional;

/** Specs, linked clusters and status queries for the tests of links. Fields are given in YAML flow style. */
final class LinkFixture {
    static final String CARTS = "multiWriterPrefixes: [carts/]";

    private LinkFixture() {}

    static String spec(String fields) {
        return "{partitions: 8, " + fields + "}";
    }

    static String primary(String fields, String linkFields) {
        return spec("link: {role: Primary, address: 'other:50051', " + linkFields + "}, " + fields);
    }

    static String secondary(String fields, String linkFields) {
        return spec("link: {role: Secondary, address: 'other:50051', " + linkFields + "}, " + fields);
    }

    static ClusterSimulator linkedPrimary(String fields, String linkFields) {
        return copied(ClusterSimulator.settled(spec(fields)).applySpec(primary(fields, linkFields)));
    }

    static ClusterSimulator linkedSecondary(String fields, String linkFields) {
        return copied(ClusterSimulator.justApplied(secondary(fields, linkFields)));
    }

    private static ClusterSimulator copied(ClusterSimulator cluster) {
        cluster.link.finishCopy();
        cluster.run().startedPods.clear();
        return cluster;
    }

    static void confirm(ClusterSimulator cluster) {
        cluster.world.annotate(Link.UNLINK_ANNOTATION, cluster.ring().link().id());
    }

    static void acceptLoss(ClusterSimulator cluster) {
        cluster.world.annotate(
                Confirmation.Loss.ANNOTATION,
                "undelivered-writes:" + cluster.ring().link().id());
    }

    /** Applies a spec without a link, and confirms the removal. */
    static void unlink(ClusterSimulator cluster, String fields) {
        confirm(cluster);
        cluster.applySpec(spec(fields)).run();
    }

    static String linked(ClusterSimulator cluster) {
        return state(cluster, "Linked");
    }

    static String state(ClusterSimulator cluster, String type) {
        return condition(cluster, type)
                .map(found -> found.getStatus() + " " + found.getReason())
                .orElse("absent");
    }

    static String message(ClusterSimulator cluster, String type) {
        return condition(cluster, type).orElseThrow().getMessage();
    }

    private static Optional<Condition> condition(ClusterSimulator cluster, String type) {
        return cluster.status().conditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst();
    }
}
