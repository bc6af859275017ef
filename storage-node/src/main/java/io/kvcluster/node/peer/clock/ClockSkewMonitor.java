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
 * Compares the clocks of this node and its peers (ADR 25). Runs on the peer loop.
 *
 * <p>Heartbeats carry wall-clock times. {@link CorrectedClock} is kept close to their median, and a node whose wall clock
 * is far from the median stops coordinating requests until it agrees again. Frames carry HLC timestamps. A timestamp
 * that a majority has reached is accepted, however far it is ahead of the wall clocks.
 */
public final class ClockSkewMonitor {
    /**
     * The offset above which a warning is logged, and the maximum distance of the corrected clock from the median. Well
     * below the skew that stops coordination.
     */
    static final long WARN_MILLIS = 500;

    /** Maximum age of a usable clock sample. */
    private static final long MAX_SAMPLE_AGE_NANOS = 5_000_000_000L;

    /** If the first comparison is still inconclusive this long after the first ring, the node uses its own clock. */
    private static final long FIRST_COMPARISON_TIMEOUT_NANOS = 2_000_000_000L;

    /**
     * Normally a majority of the members determines the accepted HLC. After this long without a majority, half of the
     * reachable nodes suffice. Otherwise two surviving nodes might reject each other's frames forever.
     */
    private static final long MAJORITY_TIMEOUT_NANOS = 10_000_000_000L;

    /** Delayed heartbeats also make a peer appear to be behind. It is logged only if it stays behind for this long. */
    private static final long BEHIND_WARN_NANOS = 10_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(ClockSkewMonitor.class);

    /**
     * The recent clock samples of one peer. The highest offset is used, because network delay can only lower a sample.
     */
    public static final class Samples {
        private static final int MAX_SAMPLES = 5;

        private record Sample(long aheadOfMonotonicMillis, long receivedNanos) {}

        private final ArrayDeque<Sample> recent = new ArrayDeque<>(MAX_SAMPLES);
        private long maxHlc;
        private long hlcReceivedNanos;
        private long farSinceNanos;
        private boolean far;
        private boolean warned;

        /** Records the HLC of a frame, including a rejected frame. */
        void recordHlc(long hlc, long nowNanos) {
            maxHlc = Math.max(maxHlc, hlc);
            hlcReceivedNanos = nowNanos;
        }

        /** Returns the peer's highest HLC, or empty if there is no recent sample. */
        OptionalLong hlc(long nowNanos) {
            return maxHlc == 0 || nowNanos - hlcReceivedNanos > MAX_SAMPLE_AGE_NANOS
                    ? OptionalLong.empty()
                    : OptionalLong.of(maxHlc);
        }

        void add(long theirMillis, long nowNanos) {
            if (recent.size() == MAX_SAMPLES) {
                recent.removeFirst();
            }
            recent.addLast(new Sample(theirMillis - nowNanos / 1_000_000, nowNanos));
        }

        /** Returns the peer's clock minus the local clock, or empty if there is no recent sample. */
        Optional<Long> offset(long wallMillis, long nowNanos) {
            return recent.stream()
                    .filter(sample -> nowNanos - sample.receivedNanos <= MAX_SAMPLE_AGE_NANOS)
                    .map(sample -> sample.aheadOfMonotonicMillis + nowNanos / 1_000_000 - wallMillis)
                    .max(Comparator.naturalOrder());
        }
    }

    private final Clock clock;
    private final CorrectedClock correctedClock;
    private final HlcObserver hlc;
    private volatile ClockReport report = ClockReport.UNKNOWN;
    /** See {@link #isCompared}. */
    private volatile boolean compared = true;

    private volatile boolean hadPeers;
    private volatile long majorityHlc;
    private long firstPeersNanos;
    private long correctionMillis;
    private long lastAgreementNanos;

    public ClockSkewMonitor(Clock clock, CorrectedClock correctedClock, HlcObserver hlc) {
        this.clock = clock;
        this.correctedClock = correctedClock;
        this.hlc = hlc;
        this.lastAgreementNanos = clock.nanos();
    }

    /** Returns the result of the latest comparison. Thread-safe. */
    public ClockReport report() {
        return report;
    }

    /** See {@link io.kvcluster.node.peer.Peers#majorityHlc}. */
    public long majorityHlc() {
        return majorityHlc;
    }

    /** Records the wall-clock time from a peer's heartbeat. */
    public void recordWallClock(ClockPeer peer, long peerMillis) {
        if (peerMillis > 0) {
            peer.clockSamples().add(peerMillis, clock.nanos());
        }
    }

    /**
     * Returns false from the first ring with at least three members until the peers' clocks are known. A node that
     * restarts with a fast clock must not issue timestamps from it, or its HLC would stay ahead of all others.
     * Thread-safe.
     */
    public boolean isCompared() {
        return compared;
    }

    /** Like {@link #isCompared}, but also false until a ring with peers has been seen. Thread-safe. */
    public boolean isComparedWithPeers() {
        return hadPeers && compared;
    }

    /**
     * Records the HLC of a frame. The HLC is never behind the sender's corrected clock. Even before the first
     * heartbeat, it therefore shows whether the sender is so far behind that it rejects our frames.
     */
    public void recordHlc(ClockPeer peer, long timestamp) {
        long nowNanos = clock.nanos();
        long wallMillis = clock.wallMillis();
        peer.clockSamples().recordHlc(timestamp, nowNanos);
        if (Hlc.millis(timestamp) < wallMillis - WARN_MILLIS
                && peer.clockSamples().offset(wallMillis, nowNanos).isEmpty()) {
            peer.clockSamples().add(Hlc.millis(timestamp), nowNanos);
        }
    }

    public void compareClocks(Collection<? extends ClockPeer> peers) {
        long nowNanos = clock.nanos();
        long wallMillis = clock.wallMillis();
        List<Long> offsets = new ArrayList<>(List.of(0L));
        List<Long> timestamps = new ArrayList<>(List.of(hlc.current()));
        // Peers with only an HLC sample count as 0: they are not behind.
        List<Long> startupOffsets = new ArrayList<>(offsets);
        int members = 1;
        for (ClockPeer peer : peers) {
            if (peer.isNonMember()) {
                continue;
            }
            members++;
            Optional<Long> offset = peer.clockSamples().offset(wallMillis, nowNanos);
            offset.ifPresent(millis -> {
                warnIfDrifting(peer, millis, nowNanos);
                offsets.add(millis);
            });
            peer.clockSamples().hlc(nowNanos).ifPresent(timestamp -> {
                timestamps.add(timestamp);
                startupOffsets.add(offset.orElse(0L));
            });
        }
        boolean majority = offsets.size() > members / 2;
        ClockMedian median = ClockMedian.of(offsets);
        if (majority && (offsets.size() > 1 || members == 1)) {
            correctionMillis = median.correction(correctionMillis, WARN_MILLIS);
        }
        correctedClock.setCorrection(correctionMillis);
        updateCompared(
                startupOffsets.size() > 1
                        && startupOffsets.size() > members / 2
                        && ClockMedian.of(startupOffsets).isUnambiguous(WARN_MILLIS),
                members,
                nowNanos);
        publish(majority && Math.abs(median.distance()) > Limits.MAX_CLOCK_OFFSET_MILLIS, offsets, members);
        updateAgreedHlc(timestamps, members, nowNanos);
    }

    private void updateCompared(boolean known, int members, long nowNanos) {
        if (!hadPeers && members > 1) {
            firstPeersNanos = nowNanos;
            compared = known || members == 2;
            hadPeers = true;
        } else if (!compared) {
            compared = known || nowNanos - firstPeersNanos > FIRST_COMPARISON_TIMEOUT_NANOS;
        }
    }

    /**
     * Lets a node that starts late accept the other members' HLC, which can be ahead of all wall clocks if one of them
     * was once wrong.
     */
    private void updateAgreedHlc(List<Long> timestamps, int members, long nowNanos) {
        timestamps.sort(Comparator.reverseOrder());
        if (timestamps.size() > members / 2) {
            hlc.recordAgreed(timestamps.get(members / 2));
            majorityHlc = hadPeers ? timestamps.get(members / 2) : 0;
        }
        long medianHlc = timestamps.get((timestamps.size() - 1) / 2);
        if (hlc.accepts(medianHlc)) {
            lastAgreementNanos = nowNanos;
        } else if (nowNanos - lastAgreementNanos > MAJORITY_TIMEOUT_NANOS) {
            hlc.recordAgreed(medianHlc);
        }
    }

    private void publish(boolean skewed, List<Long> offsets, int members) {
        ClockReport before = report;
        long largest = offsets.stream().max(Comparator.comparing(Math::abs)).orElse(0L);
        long skewedPeers = offsets.stream()
                .filter(millis -> Math.abs(millis) > Limits.MAX_CLOCK_OFFSET_MILLIS)
                .count();
        String message = skewed
                ? "the clock of this node differs by more than " + Limits.MAX_CLOCK_OFFSET_MILLIS + " ms from "
                        + skewedPeers
                        + " of the " + (members - 1) + " other members (by " + largest
                        + " ms); it does not coordinate requests until the clocks are synchronized"
                : Math.abs(largest) > WARN_MILLIS ? "the clock of a peer differs by " + largest + " ms" : "";
        report = new ClockReport(skewed, largest, message);
        if (skewed && !before.skewed()) {
            log.error("event=clock-skew {}", message);
        } else if (!skewed && before.skewed()) {
            log.info("event=clock-skew-over the clocks are synchronized; this node coordinates requests again");
        }
    }

    private static void warnIfDrifting(ClockPeer peer, long millis, long nowNanos) {
        Samples samples = peer.clockSamples();
        if (!samples.far) {
            samples.farSinceNanos = nowNanos;
            samples.warned = false;
        }
        samples.far = Math.abs(millis) > WARN_MILLIS;
        if (samples.far && !samples.warned && (millis > 0 || nowNanos - samples.farSinceNanos >= BEHIND_WARN_NANOS)) {
            samples.warned = true;
            log.warn(
                    "event=clock-drift peer={} offsetMillis={} : synchronize the clocks; a node whose clock is off by more than {} ms stops coordinating requests",
                    peer.name(),
                    millis,
                    Limits.MAX_CLOCK_OFFSET_MILLIS);
        }
    }
}
