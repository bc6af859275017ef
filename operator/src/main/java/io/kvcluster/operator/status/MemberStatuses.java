package io.kvcluster.operator.status;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds status.members from the ring members and the pods that will join. */
final class MemberStatuses {
    private final Observation observation;
    private final @Nullable KvClusterStatus before;

    private MemberStatuses(Observation observation, @Nullable KvClusterStatus before) {
        this.observation = observation;
        this.before = before;
    }

    static List<MemberStatus> of(Observation observation, @Nullable KvClusterStatus before) {
        return new MemberStatuses(observation, before).all();
    }

    private List<MemberStatus> all() {
        List<MemberStatus> members = new ArrayList<>();
        Optional<Ring> ring = observation.ring();
        Set<String> named = new HashSet<>();
        ring.ifPresent(known -> known.members().forEach(member -> {
            named.add(member.getName());
            members.add(member(known, member));
        }));
        observation.layout().pods().stream()
                .filter(pod -> !named.contains(pod))
                .forEach(pod -> members.add(candidate(pod)));
        members.sort(Comparator.comparing(MemberStatus::name).thenComparing(MemberStatus::state));
        return members;
    }

    private MemberStatus member(Ring ring, Member member) {
        boolean lost = observation.hasLostStore(member);
        MemberStatus old = previous(member);
        boolean live = live(member.getName(), old) && !lost;
        return new MemberStatus(
                member.getName(),
                member.getStoreId(),
                emptyToNull(member.getZone()),
                address(member.getName()),
                lost && member.getState() != MemberState.REPLACED
                        ? "LOST_STORE"
                        : member.getState().name(),
                live,
                live ? warmingUp(member.getName(), old) : null,
                since(live, old),
                ring.partitionsOf(member.getStoreId()).size(),
                observation.report(member).map(NodeReport::ringEpoch).orElse(old == null ? null : old.epoch()),
                problem(ring, member, old));
    }

    private @Nullable String problem(Ring ring, Member member, @Nullable MemberStatus old) {
        if (old != null && isCarriedOver(member.getName(), old)) {
            return old.problem();
        }
        return MemberProblem.of(new ReplicaStates(observation, ring), member)
                .map(MemberProblem::reason)
                .orElse(null);
    }

    private MemberStatus candidate(String name) {
        Optional<PodView> pod = observation.pod(name);
        Optional<NodeReport> report = pod.flatMap(PodView::report);
        MemberStatus old = previous(name);
        boolean live = live(name, old);
        return new MemberStatus(
                name,
                report.map(NodeReport::storeId).filter(id -> !id.isEmpty()).orElse(old == null ? null : old.storeId()),
                pod.map(PodView::zone).map(MemberStatuses::emptyToNull).orElse(old == null ? null : old.zone()),
                address(name),
                report.map(nodeReport -> nodeReport.phase().name()).orElse("PENDING"),
                live,
                null,
                since(live, old),
                0,
                null,
                null);
    }

    /** After an operator restart, a pod keeps its previous liveness until it reports or times out. */
    private boolean live(String name, @Nullable MemberStatus old) {
        return isCarriedOver(name, old)
                || observation.pod(name).map(PodView::isUp).orElse(false);
    }

    /** Null instead of false, which omits the field. */
    private @Nullable Boolean warmingUp(String name, @Nullable MemberStatus old) {
        if (old != null && isCarriedOver(name, old)) {
            return old.warmingUp();
        }
        return observation.pod(name).filter(observation::isWarmingUp).isPresent() ? Boolean.TRUE : null;
    }

    private boolean isCarriedOver(String name, @Nullable MemberStatus old) {
        return old != null
                && old.live()
                && Objects.equals(old.address(), address(name))
                && observation.pod(name).map(PodView::isLivenessUnknown).orElse(false);
    }

    /** Returns whether any member's previous status is carried over unconfirmed since the operator started. */
    static boolean carriesOverAny(Observation observation, @Nullable KvClusterStatus before) {
        MemberStatuses members = new MemberStatuses(observation, before);
        return before != null && before.members().stream().anyMatch(old -> members.isCarriedOver(old.name(), old));
    }

    /**
     * Returns when the member's liveness last changed. Null in a stopped cluster, so that the replacement timer
     * restarts on resume.
     */
    private @Nullable String since(boolean live, @Nullable MemberStatus old) {
        if (!live && observation.spec().stopped()) {
            return null;
        }
        return old != null && old.live() == live && old.since() != null
                ? old.since()
                : observation.now().truncatedTo(ChronoUnit.MILLIS).toString();
    }

    private @Nullable String address(String pod) {
        return observation.pod(pod).flatMap(PodView::address).orElse(null);
    }

    /** Finds the previous status by store ID, because a replaced store and its replacement have the same name. */
    private @Nullable MemberStatus previous(Member member) {
        MemberStatus named = previous(member.getName());
        return before == null
                ? null
                : before.members().stream()
                        .filter(old -> member.getStoreId().equals(old.storeId()))
                        .findFirst()
                        .orElse(named != null && named.storeId() == null ? named : null);
    }

    private @Nullable MemberStatus previous(String name) {
        return before == null
                ? null
                : before.members().stream()
                        .filter(member -> name.equals(member.name()))
                        .findFirst()
                        .orElse(null);
    }

    static String versions(Observation observation) {
        return String.join(
                ", ",
                observation.pods().values().stream()
                        .flatMap(pod -> pod.state().flatMap(WatchState::report).stream())
                        .map(NodeReport::version)
                        .filter(version -> !version.isEmpty())
                        .sorted()
                        .distinct()
                        .toList());
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
