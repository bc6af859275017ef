package io.kvcluster.node.peer.clock;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.version.Hlc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the clocks of this node and its peers (ADR 25). Heartbeats tell wall clocks: {@link MembersClock} is held near their middle, and
 * a node whose own clock is far from it stops coordinating and says so, until it agrees again. Frames tell the HLC: one that a
 * majority has reached is taken, however far ahead of the clocks it is. On the peer loop.
 */
public final class ClockWatch {
    /** A difference that is told in the log, and that the time of stamps may have to the middle; far below what stops anything. */
    static final long WARN_MILLIS = 500;

    /** The age up to which a peer's clock counts. */
    private static final long FRESH_NANOS = 5_000_000_000L;

    /** A node that hears no peer for so long after its first ring follows its own clock. */
    private static final long ALONE_NANOS = 2_000_000_000L;

    /**
     * While a majority is heard, a majority decides which HLC is accepted. After so long without one, half of the peers that are heard
     * decide: else two nodes that are left would never work together.
     */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);

    /** The last times that one peer told, and when. The greatest difference to the own clock counts: a heartbeat that was late shows less. */
    public static final class Samples {
        private static final int KEPT = 5;

        private record Sample(long aheadOfMonotonicMillis, long heardNanos) {}

        private final ArrayDeque<Sample> last = new ArrayDeque<>(KEPT);
        private long greatestHlc;
        private long hlcHeardNanos;
        boolean warned;

        /** Frames that were refused count too. */
        void showed(long hlc, long nowNanos) {
            greatestHlc = Math.max(greatestHlc, hlc);
            hlcHeardNanos = nowNanos;
        }

        /** The peer's greatest HLC; empty when it was not heard lately. */
        OptionalLong hlc(long nowNanos) {
            return greatestHlc == 0 || nowNanos - hlcHeardNanos > FRESH_NANOS
                    ? OptionalLong.empty()
                    : OptionalLong.of(greatestHlc);
        }

        void add(long theirMillis, long nowNanos) {
            if (last.size() == KEPT) {
                last.removeFirst();
            }
            last.addLast(new Sample(theirMillis - nowNanos / 1_000_000, nowNanos));
        }

        /** The peer's clock minus the own one; empty when the peer was not heard lately. */
        Optional<Long> offset(long wallMillis, long nowNanos) {
            return last.stream()
                    .filter(sample -> nowNanos - sample.heardNanos <= FRESH_NANOS)
                    .map(sample -> sample.aheadOfMonotonicMillis + nowNanos / 1_000_000 - wallMillis)
                    .max(Comparator.naturalOrder());
        }
    }

    private final Clock clock;
    private final MembersClock time;
    private final HlcObserver hlc;
    private volatile ClockReport report = ClockReport.UNKNOWN;
    /** See {@link #isCompared}. */
    private volatile boolean compared = true;

    private volatile boolean hadPeers;
    private long firstPeersNanos;
    private long correction;
    private long undecidedNanos;

    public ClockWatch(Clock clock, MembersClock time, HlcObserver hlc) {
        this.clock = clock;
        this.time = time;
        this.hlc = hlc;
        this.undecidedNanos = clock.nanos();
    }

    /** Any thread. */
    public ClockReport report() {
        return report;
    }

    /** A peer's clock, by its heartbeat. */
    public void heard(ClockPeer peer, long theirMillis) {
        if (theirMillis > 0) { // 0: an older version that does not tell its clock
            peer.clockSamples().add(theirMillis, clock.nanos());
        }
    }

    /**
     * False from the first ring with three members or more until the others' clocks are known: a node that comes back with a fast clock must
     * not decide by it, for its HLC would be ahead of all others afterwards. Any thread.
     */
    public boolean isCompared() {
        return compared;
    }

    /** As {@link #isCompared}, but also false before the first ring with peers has been seen. Any thread. */
    public boolean isComparedWithPeers() {
        return hadPeers && compared;
    }

    /**
     * The HLC of a frame. It is at least the wall clock that its sender follows. So it tells alone, before any heartbeat, whether the sender's
     * clock is so far behind that it refuses our frames.
     */
    public void showed(ClockPeer peer, long stamp) {
        long nowNanos = clock.nanos();
        long wallMillis = clock.wallMillis();
        peer.clockSamples().showed(stamp, nowNanos);
        if (Hlc.millis(stamp) < wallMillis - WARN_MILLIS
                && peer.clockSamples().offset(wallMillis, nowNanos).isEmpty()) {
            peer.clockSamples().add(Hlc.millis(stamp), nowNanos);
        }
    }

    public void look(Collection<? extends ClockPeer> peers) {
        long nowNanos = clock.nanos();
        long wallMillis = clock.wallMillis();
        List<Long> offsets = new ArrayList<>(List.of(0L));
        List<Long> stamps = new ArrayList<>(List.of(hlc.current()));
        List<Long> first = new ArrayList<>(offsets); // and of peers of which only an HLC is known: they are not behind
        int members = 1;
        for (ClockPeer peer : peers) {
            if (peer.isStranger()) {
                continue;
            }
            members++;
            Optional<Long> offset = peer.clockSamples().offset(wallMillis, nowNanos);
            offset.ifPresent(millis -> {
                warn(peer, millis);
                offsets.add(millis);
            });
            peer.clockSamples().hlc(nowNanos).ifPresent(stamp -> {
                stamps.add(stamp);
                first.add(offset.orElse(0L));
            });
        }
        boolean majority = offsets.size() > members / 2;
        ClockMedian median = ClockMedian.of(offsets);
        if (majority && (offsets.size() > 1 || members == 1)) {
            correction = median.correction(correction, WARN_MILLIS);
        }
        time.correct(correction);
        compare(
                first.size() > 1
                        && first.size() > members / 2
                        && ClockMedian.of(first).isClear(WARN_MILLIS),
                members,
                nowNanos);
        publish(majority && Math.abs(median.distance()) > Limits.MAX_CLOCK_OFFSET_MILLIS, offsets, members);
        agree(stamps, members, nowNanos);
    }

    private void compare(boolean known, int members, long nowNanos) {
        if (!hadPeers && members > 1) {
            firstPeersNanos = nowNanos;
            compared = known || members == 2;
            hadPeers = true;
        } else if (!compared) {
            compared = known || nowNanos - firstPeersNanos > ALONE_NANOS;
        }
    }

    /** A node that starts late accepts the HLC that the others have. It may be ahead of all clocks, if one of them once was wrong. */
    private void agree(List<Long> stamps, int members, long nowNanos) {
        stamps.sort(Comparator.reverseOrder());
        if (stamps.size() > members / 2) {
            hlc.agreed(stamps.get(members / 2));
        }
        long ofHalf = stamps.get((stamps.size() - 1) / 2);
        if (hlc.accepts(ofHalf)) {
            undecidedNanos = nowNanos;
        } else if (nowNanos - undecidedNanos > PATIENCE_NANOS) {
            hlc.agreed(ofHalf);
        }
    }

    private void publish(boolean outOfStep, List<Long> offsets, int members) {
        ClockReport before = report;
        long largest = offsets.stream().max(Comparator.comparing(Math::abs)).orElse(0L);
        long apart = offsets.stream()
                .filter(millis -> Math.abs(millis) > Limits.MAX_CLOCK_OFFSET_MILLIS)
                .count();
        String message = outOfStep
                ? "the clock of this node differs by more than " + Limits.MAX_CLOCK_OFFSET_MILLIS + " ms from " + apart
                        + " of the " + (members - 1) + " other members (by " + largest
                        + " ms): it coordinates nothing until they agree"
                : Math.abs(largest) > WARN_MILLIS ? "the clock of a peer differs by " + largest + " ms" : "";
        report = new ClockReport(outOfStep, largest, message);
        if (outOfStep && !before.outOfStep()) {
            log.error("event=clock-skew {}", message);
        } else if (!outOfStep && before.outOfStep()) {
            log.info("event=clock-skew-over the clocks agree again; this node coordinates");
        }
    }

    private static void warn(ClockPeer peer, long millis) {
        boolean far = Math.abs(millis) > WARN_MILLIS;
        if (far && !peer.clockSamples().warned) {
            log.warn(
                    "event=clock-drift peer={} offsetMillis={} : synchronize the clocks, from {} ms on the node that is wrong coordinates nothing",
                    peer.name(),
                    millis,
                    Limits.MAX_CLOCK_OFFSET_MILLIS);
        }
        peer.clockSamples().warned = far;
    }
}
