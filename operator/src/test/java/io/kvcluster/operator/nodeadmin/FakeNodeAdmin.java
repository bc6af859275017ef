package io.kvcluster.operator.nodeadmin;

import com.google.protobuf.Message;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.RingCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** A {@link NodeAdmin} whose node reports are set by the test. */
public final class FakeNodeAdmin implements NodeAdmin {
    private static final Instant LONG_AGO = Instant.parse("2026-03-01T11:00:00Z");

    private final Map<String, NodeReport> reports = new HashMap<>();
    private final Map<String, Liveness> liveness = new HashMap<>();
    private final Map<String, Publication> acknowledged = new HashMap<>();
    private final Map<String, RingCheck> rings = new HashMap<>();
    private final Map<String, PushOutcome> pushOutcomes = new HashMap<>();
    private final Map<String, Instant> steadySince = new HashMap<>();
    private final List<NodeTarget> pushedTo = new ArrayList<>();
    private Set<NodeTarget> watched = Set.of();
    private BiFunction<NodeTarget, Message, CallResult<? extends Message>> backupService =
            (_, _) -> new CallResult.Failed<>("the node is unreachable");
    private Map<String, Route> routes = Map.of();
    private boolean watchesHidden;
    private Instant watchedSince = LONG_AGO;

    public void report(String uid, NodeReport report) {
        reports.put(uid, report);
        liveness.put(uid, Liveness.UP);
    }

    public void liveness(String uid, Liveness value) {
        liveness.put(uid, value);
    }

    public void steadySince(String uid, Instant instant) {
        steadySince.put(uid, instant);
    }

    public void clearAcknowledgement(String uid) {
        acknowledged.remove(uid);
    }

    public void acknowledged(String uid, Publication publication) {
        acknowledged.put(uid, publication);
    }

    public void ring(String uid, RingCheck ring) {
        rings.put(uid, ring);
    }

    /** Sets the time at which the operator started watching the nodes. */
    public void watchedSince(Instant instant) {
        watchedSince = instant;
    }

    /** Hides all watch states, as before the first watch is opened. */
    public void hideWatches(boolean value) {
        watchesHidden = value;
    }

    /** Sets the outcome of ring pushes to the pod. By default, pushes are acknowledged. */
    public void setPushOutcome(String pod, PushOutcome outcome) {
        pushOutcomes.put(pod, outcome);
    }

    public List<NodeTarget> pushedTo() {
        return pushedTo;
    }

    public Set<NodeTarget> watched() {
        return watched;
    }

    /** Marks the current ring, addresses and protocols as acknowledged by every pod. */
    public void acknowledgeCurrentRing(Observation world) {
        Map<String, String> hints = new HashMap<>();
        Map<String, Integer> protocols = new HashMap<>();
        for (Member member : world.ring().orElseThrow().members()) {
            world.report(member).ifPresent(report -> protocols.put(report.storeId(), report.protocolMax()));
            world.pod(member.getName())
                    .flatMap(PodView::address)
                    .ifPresent(address -> hints.put(member.getStoreId(), address));
        }
        Publication publication = new Publication(world.ring().orElseThrow(), hints, protocols);
        world.pods().values().forEach(pod -> acknowledged.put(pod.uid(), publication));
    }

    @Override
    public void listen(Listener listener) {}

    @Override
    public void route(ClusterKey cluster, Map<String, Route> byUid) {
        routes = Map.copyOf(byUid);
    }

    public Route routeOf(String uid) {
        return routes.getOrDefault(uid, Route.NONE);
    }

    @Override
    public void watch(ClusterKey cluster, Set<NodeTarget> nodes, Duration downAfter) {
        watched = Set.copyOf(nodes);
    }

    @Override
    public void forget(ClusterKey cluster) {
        watched = Set.of();
    }

    @Override
    public Map<String, WatchState> states(ClusterKey cluster) {
        Map<String, WatchState> states = new HashMap<>();
        if (watchesHidden) {
            return states;
        }
        watched.forEach(target -> states.put(
                target.uid(),
                new WatchState(
                        liveness.getOrDefault(target.uid(), Liveness.UNKNOWN),
                        LONG_AGO,
                        steadySince.getOrDefault(target.uid(), LONG_AGO),
                        Optional.of(LONG_AGO),
                        Optional.ofNullable(reports.get(target.uid())),
                        Optional.ofNullable(acknowledged.get(target.uid())))));
        return states;
    }

    @Override
    public Optional<Instant> watchedSince(ClusterKey cluster) {
        return Optional.of(watchedSince);
    }

    @Override
    public Optional<RingCheck> fetchRing(NodeTarget node) {
        return Optional.ofNullable(rings.get(node.uid()));
    }

    @Override
    public PushOutcome push(ClusterKey cluster, NodeTarget node, Publication publication) {
        synchronized (pushedTo) {
            pushedTo.add(node);
        }
        return pushOutcomes.getOrDefault(
                node.pod(), new PushOutcome.Acknowledged(publication.ring().epoch()));
    }

    /** Sets the function that responds to BackupService requests. By default, every call fails. */
    public void onBackupCall(BiFunction<NodeTarget, Message, CallResult<? extends Message>> responder) {
        backupService = responder;
    }

    @Override
    public BackupCalls backupService(NodeTarget node) {
        return new FakeBackupCalls(request -> backupService.apply(node, request));
    }

    @Override
    public void close() {}
}
