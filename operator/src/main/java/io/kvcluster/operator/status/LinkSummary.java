package io.kvcluster.operator.status;

import com.google.common.base.Strings;
import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Link;
import io.kvcluster.crd.LinkState;
import io.kvcluster.operator.nodeadmin.LinkReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import io.kvcluster.ring.change.LinkReports;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Builds status.link and the Linked condition. */
final class LinkSummary {
    private static final long LAGGING_SECONDS = 10;
    private static final Set<Check> REFUSALS = Set.of(Check.LINK_REFUSED, Check.SECONDARY_NOT_EMPTY);
    private static final Set<String> WORKING = Set.of(LinkState.IN_SYNC, LinkState.LAGGING, LinkState.DRAINED);
    private static final Pattern DURATION = Pattern.compile("[0-9.]+ ?m?s\\b");

    /** A cluster can have the condition without a link, while its spec requests one. */
    record Result(Optional<LinkState> state, Optional<Condition> condition) {}

    private final Observation observation;
    private final Ring ring;
    private final RingLink link;
    private final Conditions conditions;

    /** The previous status of the same link. */
    private final Optional<LinkState> before;

    /** By pod name. Reports about earlier rings count, or every new ring would interrupt the condition. */
    private final SortedMap<String, LinkStatus> reports = new TreeMap<>();

    private LinkSummary(Observation observation, Ring ring, Conditions conditions, Optional<LinkState> before) {
        this.observation = observation;
        this.ring = ring;
        this.link = ring.link();
        this.conditions = conditions;
        this.before = before.filter(state -> link.id().equals(Strings.nullToEmpty(state.id())));
        observation
                .linkReports()
                .forEach((storeId, report) ->
                        reports.put(ring.member(storeId).orElseThrow().getName(), report));
    }

    /** @param keeps whether the nodes' reports are still missing after a start of the operator */
    static Result of(Observation observation, List<Wait> waits, Conditions conditions, boolean keeps) {
        Optional<LinkState> before =
                Optional.ofNullable(observation.cluster().getStatus()).map(KvClusterStatus::link);
        Optional<Condition> previous = conditions.previous(LinkState.CONDITION);
        Optional<Condition> refusal = waits.stream()
                .filter(wait -> REFUSALS.contains(wait.check()))
                .findFirst()
                .map(wait -> make(conditions, LinkState.REFUSED, wait.message() + ". Remedy: " + wait.remedy()));
        Optional<Ring> linked = observation.ring().filter(ring -> ring.link().exists());
        if (linked.isPresent()) {
            LinkSummary summary = new LinkSummary(observation, linked.get(), conditions, before);
            return keeps && summary.before.isPresent() && !hasReason(previous, LinkState.DRAINED)
                    ? new Result(before, previous)
                    : new Result(
                            Optional.of(summary.state()),
                            refusal.or(() -> Optional.of(summary.condition(waits, keeps))));
        }
        if (before.isPresent() && observation.ring().isEmpty()) {
            return new Result(
                    before.map(LinkSummary::withoutLag),
                    Optional.of(make(
                            conditions,
                            LinkState.DISCONNECTED,
                            "the state of the link is unknown while the ring is missing; see status.blockedBy")));
        }
        // A promotion is reported as complete only when the members have adopted it.
        if (before.isPresent() && !observation.linkReports().isEmpty()) {
            return new Result(before, refusal.or(() -> previous));
        }
        return new Result(Optional.empty(), refusal.or(() -> notCreated(observation, waits, conditions)));
    }

    private static LinkState withoutLag(LinkState state) {
        return new LinkState(
                state.id(),
                state.role(),
                state.address(),
                state.multiWriterPrefixes(),
                state.replication(),
                state.remoteCluster(),
                state.remoteClusterId(),
                null,
                state.copiedPartitions(),
                state.partitions());
    }

    private static boolean hasReason(Optional<Condition> condition, String reason) {
        return condition.filter(known -> reason.equals(known.getReason())).isPresent();
    }

    private static Optional<Condition> notCreated(Observation observation, List<Wait> waits, Conditions conditions) {
        return Optional.ofNullable(observation.spec().link())
                .map(_ -> make(
                        conditions,
                        LinkState.INITIAL_COPY,
                        waits.stream()
                                .filter(wait -> wait.object().equals("spec.link"))
                                .map(wait -> wait.isRoutine()
                                        ? wait.message()
                                        : wait.message() + ". Remedy: " + wait.remedy())
                                .findFirst()
                                .orElse("the link has not been created yet")));
    }

    private static Condition make(Conditions conditions, String reason, String message) {
        return conditions.make(LinkState.CONDITION, WORKING.contains(reason), reason, message);
    }

    private LinkState state() {
        ClusterLink table = link.table();
        boolean copied = isCopyComplete();
        Integer copiedPartitions = null;
        if (copied) {
            copiedPartitions = ring.partitions();
        } else if (link.isSecondary()) {
            copiedPartitions = copiedPartitions();
        }
        return new LinkState(
                Strings.emptyToNull(link.id()),
                link.isPrimary() ? Link.Role.PRIMARY : Link.Role.SECONDARY,
                table.getAddress(),
                table.getMultiWriterPrefixesList(),
                table.getSynchronous() ? Link.Replication.SYNC : Link.Replication.ASYNC,
                reports.values().stream()
                        .map(LinkStatus::getRemoteCluster)
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .or(() -> before.map(LinkState::remoteCluster))
                        .orElse(null),
                Strings.emptyToNull(table.getRemoteClusterId()),
                copied && knowsLag() ? Long.valueOf(lagSeconds()) : null,
                copiedPartitions,
                ring.partitions());
    }

    /** A primary reports completion only when a requested default of Sync is in effect, because users then rely on it. */
    private boolean isCopyComplete() {
        if (link.isSecondary()) {
            return !ring.isLoading();
        }
        Link wanted = observation.spec().link();
        boolean awaitsSync = wanted != null
                && wanted.role() == Link.Role.PRIMARY
                && wanted.replication() == Link.Replication.SYNC
                && !(link.table().getSynchronous() && reports.values().stream().allMatch(this::isCurrent));
        return before.map(LinkState::copiedPartitions).isPresent()
                || (link.isBound()
                        && !awaitsSync
                        && reports.values().stream()
                                .anyMatch(report -> isCurrent(report)
                                        && report.getConnection() == Connection.CONNECTED
                                        && !report.getRemoteLoading()));
    }

    private boolean isCurrent(LinkStatus report) {
        return report.getRingEpoch() == ring.epoch();
    }

    private int copiedPartitions() {
        return (int) reports.values().stream()
                .flatMap(report -> report.getCopiedPartitionsList().stream())
                .distinct()
                .count();
    }

    private boolean knowsLag() {
        return link.isSecondary()
                ? LinkReports.knowsLag(ring, observation.linkReports())
                : !reports.isEmpty() && podsWith(LinkStatus::getRemoteDataLost).isEmpty();
    }

    private long lagSeconds() {
        return LinkReport.roundedSeconds(
                reports.values().stream().mapToLong(LinkReport::lagMillis).max().orElse(0));
    }

    private Condition condition(List<Wait> waits, boolean keeps) {
        if (observation.spec().stopped()) {
            return make(
                    conditions,
                    LinkState.DISCONNECTED,
                    "spec.stopped is true, so nothing is replicated and changes to spec.link wait. Remedy: set spec.stopped to false");
        }
        Optional<Wait> diverged = waits.stream()
                .filter(wait -> wait.check() == Check.LINK_DIVERGED)
                .findFirst();
        if (diverged.isPresent()) {
            return make(
                    conditions,
                    LinkState.DIVERGED,
                    diverged.get().message() + ". Remedy: " + diverged.get().remedy());
        }
        if (link.isRecopying() && !ring.isLoading()) {
            return make(
                    conditions,
                    LinkState.RECOPYING,
                    "this secondary has lost data, including acknowledged synchronous writes, and has received "
                            + copiedPartitions() + " of " + ring.partitions() + " partitions again"
                            + reports.values().stream()
                                    .map(LinkStatus::getMessage)
                                    .filter(message -> !message.isEmpty())
                                    .findFirst()
                                    .map(message -> "; " + message)
                                    .orElse("")
                            + ". Remedy: wait; the copy needs every member, and a primary on the current release");
        }
        if (link.table().getPaused()) {
            return make(
                    conditions,
                    LinkState.PAUSED,
                    "this cluster has paused the link, so it neither sends nor accepts records. Remedy: set spec.link.paused to false");
        }
        Optional<Condition> previous = conditions.previous(LinkState.CONDITION);
        if (keeps && isReadOnly() && before.isPresent() && hasReason(previous, LinkState.DRAINED)) {
            return previous.orElseThrow();
        }
        return fromNodes(Connection.REFUSED, LinkState.REFUSED)
                .or(() -> fromNodes(Connection.PAUSED, LinkState.PAUSED))
                .or(() -> fromNodes(Connection.DISCONNECTED, LinkState.DISCONNECTED))
                .orElseGet(() ->
                        isCopyComplete() ? replicating() : make(conditions, LinkState.INITIAL_COPY, copyProgress()));
    }

    /** The spec counts too, because a cluster that is about to accept writes again is not drained. */
    private boolean isReadOnly() {
        return ring.isReadOnly() && (observation.spec().readOnly() || link.isDraining());
    }

    private Optional<Condition> fromNodes(Connection connection, String reason) {
        List<String> pods = podsWith(report -> report.getConnection() == connection);
        if (pods.isEmpty()) {
            return Optional.empty();
        }
        String scope = pods.size() == reports.size()
                ? ""
                : "on " + pods.size() + " of " + reports.size() + " nodes, including " + pods.getFirst() + ": ";
        return Optional.of(withStableMessage(reason, scope + messageOf(pods.getFirst())));
    }

    private Condition replicating() {
        if (podsWith(report -> report.getConnection() == Connection.CONNECTED).isEmpty()) {
            return make(
                    conditions,
                    LinkState.DISCONNECTED,
                    "no node has reported a connection to " + link.table().getAddress()
                            + ". Remedy: make sure that the pods of this cluster are running");
        }
        if (!podsWith(LinkStatus::getRemoteDataLost).isEmpty()) {
            return make(
                    conditions,
                    LinkState.RECOPYING,
                    "the secondary has lost data and is being copied again; its Linked condition shows the progress"
                            + retryCause());
        }
        if (!podsWith(LinkStatus::getRemoteLacksMajority).isEmpty()) {
            return make(
                    conditions,
                    LinkState.DISCONNECTED,
                    "the other cluster lacks a majority of some partitions, and may have lost data. Remedy: see its Available condition");
        }
        if (!knowsLag()) {
            return make(
                    conditions,
                    LinkState.DISCONNECTED,
                    "the lag of some partitions is unknown. Remedy: restore the missing members of both clusters");
        }
        if (isReadOnly() && new LinkReports(ring, observation.linkReports()).isDrained()) {
            return make(
                    conditions,
                    LinkState.DRAINED,
                    "this cluster is read-only, and the other cluster has every write that it acknowledged");
        }
        String draining = isReadOnly() && link.exports()
                ? "; Drained follows once every member has delivered its last writes"
                : "";
        if (lagSeconds() < LAGGING_SECONDS) {
            return make(
                    conditions,
                    LinkState.IN_SYNC,
                    "the replication lag is below " + LAGGING_SECONDS + " seconds" + draining);
        }
        return withStableMessage(
                LinkState.LAGGING,
                "the replication lag is at least " + lagSeconds() + " seconds" + retryCause() + draining
                        + ". Remedy: if it does not shrink, restore the missing members of both clusters, and check spec.link.bytesPerSecond and the network");
    }

    private String copyProgress() {
        if (link.isPrimary() && !link.isBound()) {
            List<Member> unchecked = new LinkReports(ring, observation.linkReports()).unchecked();
            if (!ring.moving().isEmpty()) {
                return "the initial copy starts when the partition moves have finished";
            }
            if (!unchecked.isEmpty()) {
                return "the initial copy starts when every member has adopted the link and checked its keys; waiting for "
                        + String.join(
                                ", ", unchecked.stream().map(Member::getName).toList());
            }
        }
        List<String> pending = podsWith(report -> report.getConnection() == Connection.PENDING);
        if (!pending.isEmpty()) {
            return messageOf(pending.getFirst());
        }
        if (!link.isBound()) {
            return "waiting for the first handshake with " + link.table().getAddress();
        }
        return (link.isSecondary()
                        ? "received " + copiedPartitions() + " of " + ring.partitions() + " partitions from the primary"
                        : "sending the initial copy; status.link of the secondary shows the progress")
                + retryCause();
    }

    private String retryCause() {
        return podsWith(report -> report.getConnection() == Connection.CONNECTED
                        && !report.getMessage().isEmpty())
                .stream()
                .findFirst()
                .map(pod -> "; " + pod + " reports: " + messageOf(pod))
                .orElse("");
    }

    private List<String> podsWith(Predicate<LinkStatus> state) {
        return reports.entrySet().stream()
                .filter(entry -> state.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String messageOf(String pod) {
        return Objects.requireNonNull(reports.get(pod)).getMessage();
    }

    /** A node's message can contain a measurement, such as a clock offset, which alone must not cause a status write. */
    private Condition withStableMessage(String reason, String message) {
        return make(
                conditions,
                reason,
                conditions
                        .previous(LinkState.CONDITION)
                        .map(Condition::getMessage)
                        .filter(old -> withoutDurations(old).equals(withoutDurations(message)))
                        .orElse(message));
    }

    private static String withoutDurations(String message) {
        return DURATION.matcher(message).replaceAll("");
    }
}
