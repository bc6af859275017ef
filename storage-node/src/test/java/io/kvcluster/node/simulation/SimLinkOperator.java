package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.LinkReports;
import io.kvcluster.ring.change.RingChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The part of a simulated operator that manages the link. It derives its rings from the nodes' reports with {@link LinkChange}. */
final class SimLinkOperator {
    private static final long MILLIS = 1_000_000;

    private final SimCluster cluster;
    private final MovingOperator operator;
    private final RandomGenerator random;
    private final List<LinkChange.Kind> steps = new ArrayList<>();
    private DesiredLink desired;

    SimLinkOperator(SimCluster cluster, MovingOperator operator, DesiredLink desired) {
        this.cluster = cluster;
        this.operator = operator;
        this.desired = desired;
        this.random = cluster.newRandom("link operator");
        reconcile();
    }

    /** Makes the cluster a primary. */
    void create() {
        operator.install(
                "creates the link",
                LinkChange.create(ring(), desired, HexFormat.of().toHexDigits(random.nextLong())));
    }

    /** Removes the link, which promotes a secondary. */
    void remove() {
        operator.install("removes the link", LinkChange.remove(ring()));
    }

    void setReadOnly(boolean readOnly) {
        operator.install(
                "sets read-only to " + readOnly, RingChange.next(ring(), table -> table.setReadOnly(readOnly)));
    }

    void setPaused(boolean paused) {
        desired = new DesiredLink(
                desired.address(),
                desired.multiWriterPrefixes(),
                desired.synchronous(),
                desired.bytesPerSecond(),
                paused);
    }

    void setDesired(DesiredLink link) {
        desired = link;
    }

    List<LinkChange.Kind> steps() {
        return List.copyOf(steps);
    }

    LinkReports reports() {
        return new LinkReports(ring(), statuses());
    }

    /** The status of each reachable store that has a link, by store ID. */
    Map<String, LinkStatus> statuses() {
        Map<String, LinkStatus> statuses = new TreeMap<>();
        for (SimMachine machine : cluster.members()) {
            NodeCore core = machine.core();
            if (core != null
                    && machine.isResponsive()
                    && operator.reaches(core.store().identity().storeIdText())) {
                core.links()
                        .status()
                        .ifPresent(
                                status -> statuses.put(core.store().identity().storeIdText(), status));
            }
        }
        return statuses;
    }

    /** Whether every member uses the operator's ring and is in this state. */
    boolean allReport(LinkStatus.Connection connection) {
        Collection<LinkStatus> statuses = statuses().values();
        return statuses.size() == cluster.members().size()
                && statuses.stream()
                        .allMatch(status ->
                                status.getConnection() == connection && status.getRingEpoch() == ring().epoch());
    }

    String describe() {
        return "epoch " + ring().epoch() + " " + statuses().values().toString().replace('\n', ' ');
    }

    private Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }

    private void reconcile() {
        cluster.world.at((60 + random.nextInt(80)) * MILLIS, this::reconcile);
        Ring ring = operator.ring();
        if (ring != null && ring.link().exists()) {
            LinkChange.advance(ring, desired, statuses()).ifPresent(step -> {
                steps.add(step.kind());
                operator.install("link step " + step.kind(), step.next());
            });
        }
    }
}
