package io.kvcluster.operator.console;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Topology;
import io.kvcluster.operator.console.Problem.Reason;
import io.kvcluster.operator.moves.Forecast;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.MovePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Handles /plan: builds a hypothetical spec from the query parameters and validates it like a real one. */
final class PlanRequest {
    private PlanRequest() {}

    static Forecast.Possible preview(Observation observation, Ring ring, Query query) {
        KvClusterSpec spec = spec(observation.spec(), query);
        List<String> problems = SpecRules.problems(observation.key().name(), spec, observation.spec());
        if (!problems.isEmpty()) {
            throw Problem.of(Reason.NOT_POSSIBLE, String.join("; ", problems)).toException();
        }
        return switch (Forecast.of(observation, ring, spec, replaced(ring, query))) {
            case Forecast.Possible possible -> possible;
            case Forecast.Impossible(String why) ->
                throw Problem.of(Reason.NOT_POSSIBLE, why).toException();
        };
    }

    /** Returns the current spec with the requested changes. Unset quorums follow the replication factor. */
    private static KvClusterSpec spec(KvClusterSpec now, Query query) {
        Optional<List<String>> zones = query.names("zones");
        Topology topology = now.topology();
        if (zones.isPresent()) {
            topology = new Topology(topology == null ? Topology.ZONE_LABEL : topology.key(), zones.get());
        }
        return new KvClusterSpec(
                query.number("replicas").orElse(now.replicas()),
                query.number("replicationFactor").orElse(now.replicationFactor()),
                now.quorums(),
                now.mode(),
                now.defaultConsistency(),
                now.conflictResolution(),
                now.resolver(),
                now.partitions(),
                topology,
                now.image(),
                now.imagePullPolicy(),
                now.podTemplate(),
                now.resources(),
                now.storage(),
                now.durability(),
                now.fsyncIntervalMillis(),
                now.electionTimeoutMillis(),
                now.warmUpSeconds(),
                now.idempotencyPeriod(),
                now.healing(),
                now.faultInjection(),
                now.backup(),
                now.bootstrap(),
                now.link(),
                now.security(),
                now.resp(),
                now.service(),
                now.networkPolicy(),
                now.commonMetadata(),
                now.readOnly(),
                now.paused(),
                now.stopped());
    }

    private static List<Member> replaced(Ring ring, Query query) {
        List<Member> members = new ArrayList<>();
        for (String name : query.names("replace").orElse(List.of())) {
            members.add(ring.members().stream()
                    .filter(member ->
                            Set.of(member.getName(), member.getStoreId()).contains(name))
                    .findFirst()
                    .orElseThrow(() -> Problem.of(
                                    Reason.INVALID_PARAMETER, "replace", name, "member names or store IDs; see /nodes")
                            .toException()));
        }
        return members;
    }

    /** Returns one entry for each current or future member. */
    static List<Responses.Share> shares(Forecast.Possible plan) {
        List<Responses.Share> shares = new ArrayList<>();
        plan.plan().shares().forEach((name, share) -> shares.add(share(plan, name, share)));
        return shares;
    }

    private static Responses.Share share(Forecast.Possible plan, String name, MovePlan.Share share) {
        String becomes = plan.replaced().contains(name)
                ? "REPLACED"
                : plan.leaving().contains(name) ? "LEAVES" : plan.joining().contains(name) ? "JOINS" : "STAYS";
        return new Responses.Share(
                name, becomes, share.partitionsReceived(), share.partitionsReleased(), share.bytes());
    }
}
