package io.kvcluster.client.cli.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.Statuses;
import java.time.Duration;
import java.util.Set;
import java.util.stream.LongStream;

/** The link of a KvCluster, as its spec requests it and its status reports it. */
record LinkedCluster(JsonNode object) {
    private static final String ANNOTATION = "kvcluster.io/unlink";
    private static final String LOSS_ANNOTATION = "kvcluster.io/accept-loss";
    private static final String LOSS = "undelivered-writes:";
    private static final Set<String> BROKEN = Set.of("Disconnected", "Paused", "Refused", "Diverged", "Recopying");

    String name() {
        return ObjectKind.nameOf(object);
    }

    String namespace() {
        return object.at("/metadata/namespace").asText();
    }

    boolean isSet(String specField) {
        return object.path("spec").path(specField).asBoolean();
    }

    boolean requestsLink() {
        return object.path("spec").has("link");
    }

    boolean hasLink() {
        return object.path("status").has("link");
    }

    /** The role in effect takes precedence, because the operator holds a change of the role. */
    boolean is(Side side) {
        return link().path("role").asText().equals(side.role());
    }

    /** Empty until the ring has a link with an ID. */
    String linkId() {
        return object.at("/status/link/id").asText();
    }

    /** The ID of the link whose removal was last confirmed, or empty. */
    String confirmedId() {
        return object.at("/metadata/annotations").path(ANNOTATION).asText();
    }

    String remote() {
        return link().path("remoteCluster")
                .asText("the cluster at " + link().path("address").asText());
    }

    /** Whether a secondary lacks part of its initial copy. */
    boolean isLoading() {
        return linkId().isEmpty()
                || Statuses.condition(object, "Available")
                        .path("reason")
                        .asText()
                        .equals("InitialCopy");
    }

    String copyProgress() {
        return link().path("partitions").asInt() == 0
                ? "the copy has not started"
                : link().path("copiedPartitions").asInt() + " of "
                        + link().path("partitions").asInt() + " partitions";
    }

    /** The reason of the condition {@code Linked}. */
    String state() {
        return Statuses.condition(object, "Linked").path("reason").asText("Unknown");
    }

    String stateMessage() {
        return Statuses.condition(object, "Linked").path("message").asText("not reported by the operator");
    }

    /** Whether the other cluster may acknowledge writes that this one needs. A promoted secondary keeps its own. */
    boolean receivesWrites() {
        return is(Side.SECONDARY)
                || (link().has("remoteClusterId")
                        && !link().path("multiWriterPrefixes").isEmpty()
                        && !isBlockedBy("SecondaryPromoted"));
    }

    /** Whether the link is known to be unable to deliver the other cluster's last writes. */
    boolean cannotDrain() {
        return receivesWrites() && BROKEN.contains(state());
    }

    /** Whether the operator has seen the latest spec, and removes the link only if a loss is accepted. */
    boolean awaitsAcceptedLoss() {
        return isObserved() && isBlockedBy("LossNotConfirmed");
    }

    private boolean isBlockedBy(String check) {
        return object.at("/status/blockedBy")
                .valueStream()
                .anyMatch(blocker -> blocker.path("check").asText().equals(check)
                        && blocker.path("object").asText().equals("spec.link"));
    }

    private boolean isObserved() {
        return object.at("/status/observedGeneration").asLong()
                >= object.at("/metadata/generation").asLong();
    }

    boolean hasLag() {
        return link().path("lagSeconds").isNumber();
    }

    /** The status rounds the lag down, so the next step is its upper bound. */
    String lag() {
        JsonNode seconds = link().path("lagSeconds");
        if (!hasLag()) {
            return "unknown";
        }
        return seconds.asLong() == 0
                ? "less than 5s"
                : "at least " + Units.duration(Duration.ofSeconds(seconds.asLong())) + " and less than "
                        + Units.duration(Duration.ofSeconds(LongStream.of(10, 30, 60, 120, 300, 600, 1_800, 3_600)
                                .filter(step -> step > seconds.asLong())
                                .findFirst()
                                .orElse(seconds.asLong() + 3_600)));
    }

    /** One edit, so that an interruption never leaves a removal without its confirmation. */
    ObjectNode removalPatch(boolean acceptLoss) {
        ObjectNode patch = Output.object();
        patch.putObject("spec").putNull("link");
        // The API server refuses the patch if the cluster was recreated since it was read.
        ObjectNode metadata = patch.putObject("metadata")
                .put("uid", object.at("/metadata/uid").asText());
        if (!linkId().isEmpty()) {
            ObjectNode annotations = metadata.putObject("annotations").put(ANNOTATION, linkId());
            if (acceptLoss) {
                annotations.put(LOSS_ANNOTATION, LOSS + linkId());
            } else if (object.at("/metadata/annotations")
                    .path(LOSS_ANNOTATION)
                    .asText()
                    .startsWith(LOSS)) {
                // An earlier attempt may have been cancelled.
                annotations.putNull(LOSS_ANNOTATION);
            }
        }
        return patch;
    }

    /** Whether every reachable member has adopted a ring without the link. */
    boolean isUnlinked() {
        long epoch = object.at("/status/ring/epoch").asLong();
        return !requestsLink()
                && !hasLink()
                && isObserved()
                && object.at("/status/members")
                        .valueStream()
                        .filter(member -> member.path("live").asBoolean())
                        .allMatch(member -> member.path("epoch").asLong() >= epoch);
    }

    boolean isAvailable() {
        return Statuses.isTrue(object, "Available");
    }

    /** Says what the removal is waiting for. */
    String progress() {
        String blockers = Statuses.blockers(object);
        String step = hasLink()
                ? "waiting for the operator to remove the link"
                : isUnlinked()
                        ? "the link is removed, but the cluster is not available: "
                                + Statuses.condition(object, "Available")
                                        .path("message")
                                        .asText()
                        : "waiting for the nodes to adopt the new ring";
        return blockers.isEmpty() ? step : step + "; " + blockers;
    }

    ObjectNode json() {
        ObjectNode json = Output.object().put("cluster", name()).put("namespace", namespace());
        if (link() instanceof ObjectNode link) {
            json.set("link", link.deepCopy().put("state", state()).put("message", stateMessage()));
        }
        return json.put("readOnly", isSet("readOnly"));
    }

    private JsonNode link() {
        return object.at(hasLink() ? "/status/link" : "/spec/link");
    }
}
