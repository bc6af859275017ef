package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.HlcAges;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.history.StoreHistory;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Archives the partitions of which this node is the first live replica, or for which it replaces that one. Confined to the loop of its feeds. */
public final class Archiver {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private static final long NO_HOLD = Long.MAX_VALUE;

    /**
     * The archive, and how to write to it.
     *
     * @param namespace the cluster's Kubernetes namespace, which helps a user to identify it in the archive
     */
    public record Target(Archive archive, String namespace, BackupSettings settings, BackupEvents events) {}

    /** Delays the collection of tombstones. */
    public interface Holds {
        /** Keeps the partition's watermark at or below the HLC timestamp. Thread-safe. */
        void hold(int partition, long hlc);
    }

    private final ArchiverContext context;
    private final Holds holds;
    private final Loop loop;
    private final int partitions;
    private final Map<Integer, Assignment> assignments = new TreeMap<>();
    private final LogSealer sealer;
    private final ArchiveCheck check;
    private final HlcAges ages;
    private @Nullable SnapshotWriter snapshot;

    /** The partition of the running or the latest snapshot. */
    private int snapshotPartition = -1;

    private long recoveryEpoch = -1;
    private long chainStartedMillis;
    private boolean markChecked;
    private boolean searching;

    private boolean stopped;

    private volatile ArchiveReport report = ArchiveReport.NOT_STARTED;

    Archiver(Target target, BackupServices services, Holds holds) {
        this.loop = services.loop();
        NodeContext node = services.node();
        ArchiveQueue queue = new ArchiveQueue(
                target,
                loop,
                node.clock(),
                services.environment().newWorker("archive", 1, 1),
                node.memory().account(MemoryUse.ARCHIVE));
        this.context = new ArchiverContext(
                target,
                node,
                services.origin(),
                services.feeds(),
                queue,
                services.hlc(),
                services.environment().newRandom("archive"),
                services.replicas(),
                services.origin().mayHaveTransactions(),
                services.barrier(),
                new ByteBudget(
                        node.memory().account(MemoryUse.ARCHIVE),
                        target.settings().objectBytes()),
                new ByteBudget(
                        node.memory().account(MemoryUse.ARCHIVE),
                        target.settings().objectBytes() / 4));
        this.holds = holds;
        this.ages = new HlcAges(node.clock(), context::millis, services.origin().clockAheadMillis());
        this.partitions = services.replicas().size();
        this.sealer = new LogSealer(context, assignments.values(), this::resume);
        this.check = new ArchiveCheck(context, this::onArchiveDamaged);
    }

    /** Thread-safe. */
    public ArchiveReport report() {
        return report;
    }

    /**
     * Uploads the completed rounds now, so that a graceful shutdown leaves no gap in the recovery points. Thread-safe.
     *
     * @param done runs after the upload; never, if the archive is unavailable
     */
    public void flush(Runnable done) {
        loop.post(() -> {
            Optional.ofNullable(context.node().rings().get()).ifPresent(sealer::seal);
            context.queue().add(_ -> done);
        });
    }

    /** Takes new snapshots of these partitions, unless the latest ones began at the given time or later. */
    void renewSnapshots(List<Integer> damaged, long damagedBeforeMillis) {
        long before = Math.min(damagedBeforeMillis, context.millis());
        damaged.stream()
                .flatMap(partition -> Stream.ofNullable(assignments.get(partition)))
                .forEach(assignment -> assignment.damagedBeforeMillis = before);
    }

    /** Call once, before repair starts. Thread-safe. */
    public void start() {
        IntStream.range(0, partitions).forEach(partition -> holds.hold(partition, 0));
        loop.post(this::tick);
    }

    /** Records that are not uploaded yet are read again by the next archiver. Thread-safe. */
    public void stop() {
        loop.post(() -> {
            stopped = true;
            context.queue().stop();
            List.copyOf(assignments.keySet()).forEach(this::dropChain);
        });
    }

    private void tick() {
        if (stopped) {
            return;
        }
        loop.schedule(nanosToNextTick(), this::tick);
        Ring ring = context.node().rings().get();
        // Must: a partition that is being restored is incomplete.
        if (ring == null || ring.isLoading()) {
            return;
        }
        context.origin().history().recordStart();
        if (!followHistory(ring)) {
            return;
        }
        if (context.queue().isOverdue()) {
            discardUploads();
        }
        chains().forEach(Chain::closeCuts);
        // Evaluated once, because a peer's state can change on another thread, and a chain must be sealed before it
        // ends.
        BitSet responsible = new BitSet(partitions);
        IntStream.range(0, partitions)
                .filter(partition -> isResponsible(ring, partition))
                .forEach(responsible::set);
        boolean anyChainEnds = assignments.entrySet().stream()
                .anyMatch(each -> endsChain(each.getValue(), responsible.get(each.getKey())));
        if (anyChainEnds || sealer.isDue(ring)) {
            sealer.seal(ring);
        }
        boolean holding = !context.origin().lowOnSpace().getAsBoolean()
                || (context.queue().failure().isEmpty() && context.queue().hasRoom());
        IntStream.range(0, partitions)
                .forEach(partition -> updateAssignment(partition, responsible.get(partition), holding));
        findHeads(ring);
        check.tick(ring, chains(), sealer::lastUploaded);
        startSnapshot(ring);
        resume();
        chains().forEach(chain -> chain.startRound(ring));
        publish(ArchiveStatus.newBuilder());
    }

    /**
     * Rounds start just after the time of a cut, when few of its states have been replaced. Without a barrier, a cut is only as
     * recent for leaderless keys as the last round that ended before it, so they start shortly before.
     */
    private long nanosToNextTick() {
        long interval = context.settings().roundInterval().toMillis();
        if (context.barrier().isInUse(context.node().rings().get())) {
            return TimeUnit.MILLISECONDS.toNanos(
                    Math.floorMod(interval / 2 + interval / 50 - context.millis(), interval) + interval / 2);
        }
        long untilPhase = Math.floorMod(interval / 5 - context.millis(), interval) + interval / 2;
        return TimeUnit.MILLISECONDS.toNanos(context.mayHaveTransactions().getAsBoolean() ? untilPhase : interval);
    }

    private void publish(ArchiveStatus.Builder status) {
        check.addTo(status);
        report = ArchiveReport.of(context, ages, assignments, status.setChainStartedMillis(chainStartedMillis));
    }

    /**
     * Ends the chains of an earlier history, and returns false while the cluster's data must not be archived.
     *
     * <p><b>Must</b>: no chain continues after a loss of data. It would keep the writes and deletes that the cluster has lost.
     */
    private boolean followHistory(Ring ring) {
        boolean rolledBack = context.origin().history().isRolledBack(ring);
        boolean paused = rolledBack || ring.link().isRecopying();
        if (paused || ring.recoveryEpoch() != recoveryEpoch) {
            recoveryEpoch = ring.recoveryEpoch();
            if (!rolledBack) {
                sealer.seal(ring);
            }
            List.copyOf(assignments.keySet()).forEach(this::dropChain);
            assignments.clear();
            check.reset();
        }
        if (paused) {
            publish(ArchiveStatus.newBuilder()
                    .addAllSnapshotPending(ring.partitionsOf(context.node().storeId()))
                    .setRolledBackEpoch(rolledBack ? ring.epoch() : 0)
                    .setWaitsForLink(!rolledBack));
        }
        return !paused;
    }

    private void onArchiveDamaged() {
        restartChains();
        assignments.forEach((partition, assignment) -> {
            context.target().events().historyLost(partition);
            assignment.uploaded = Chunk.Round.NONE;
        });
    }

    private void restartChains() {
        assignments.keySet().forEach(this::dropChain);
        context.queue().clear();
        sealer.forgetUploads();
        check.reset();
        searching = false;
    }

    /** <b>Must</b>: an object is never uploaded much later than its name says, because retention may have deleted its parent. */
    private void discardUploads() {
        if (!chains().isEmpty()) {
            LOG.warn(
                    "Discarding the recovery points that could not be uploaded for {}",
                    context.settings().maxUploadDelay());
        }
        restartChains();
        assignments.values().forEach(assignment -> assignment.searched = false);
    }

    private List<Chain> chains() {
        return sealer.chains().toList();
    }

    private void resume() {
        chains().forEach(Chain::resume);
        if (snapshot != null) {
            snapshot.resume();
        }
    }

    // --- responsibility

    /** Two nodes may both be responsible for a while. The chain then forks, and each branch is valid. */
    private boolean isResponsible(Ring ring, int partition) {
        String self = context.node().storeId();
        Peers peers = context.node().peers();
        List<String> replicas =
                ring.replicas(partition).stream().map(Member::getStoreId).toList();
        List<String> up = replicas.stream()
                .filter(store -> store.equals(self) || peers.isUp(store))
                .toList();
        if (up.isEmpty() || !context.mayHaveTransactions().getAsBoolean()) {
            return up.indexOf(self) == 0;
        }
        // Must: cuts need a replica that gets the entries. One with a full disk, or without a link to the leader, does
        // not.
        String first = replicas.stream()
                .filter(store -> !up.contains(store) || !peers.isDiskFull(store))
                .findFirst()
                .orElse(up.getFirst());
        String leader = context.origin().leader().apply(partition);
        if (first.equals(self)) {
            boolean cutOffFromLeader = context.origin().lacksLeader().test(partition)
                    && up.size() < replicas.size()
                    && up.size() >= ring.majority(partition);
            return !cutOffFromLeader;
        }
        return !up.contains(first) && self.equals(leader != null && up.contains(leader) ? leader : up.getFirst());
    }

    private static boolean endsChain(Assignment assignment, boolean responsible) {
        return assignment.chain != null && (assignment.chain.isBroken() || !responsible);
    }

    /** @param holding false while the archive is stalled and the disk is filling; a hold only saves work */
    private void updateAssignment(int partition, boolean responsible, boolean holding) {
        if (!responsible) {
            dropChain(partition);
            assignments.remove(partition);
            holds.hold(partition, NO_HOLD);
            return;
        }
        Assignment assignment = assignments.computeIfAbsent(partition, _ -> new Assignment(context.millis()));
        if (assignment.chain != null && assignment.chain.isBroken()) {
            context.target().events().historyLost(partition);
            dropChain(partition);
        }
        if (assignment.chain != null && assignment.chain.isStale()) {
            dropChain(partition);
            assignment.searched = false;
        }
        long oldestMillis =
                Math.max(0, context.millis() - context.settings().maxHold().toMillis());
        holds.hold(partition, holding ? Math.max(assignment.uploadedFloor, Hlc.of(oldestMillis, 0)) : NO_HOLD);
    }

    private void dropChain(int partition) {
        Assignment assignment = assignments.get(partition);
        if (assignment != null && assignment.chain != null) {
            assignment.chain.close();
            assignment.chain = null;
        }
        if (snapshot != null && snapshotPartition == partition) {
            snapshot.cancel();
            snapshot = null;
        }
    }

    private void findHeads(Ring ring) {
        Map<Integer, Assignment> wanted = new TreeMap<>(assignments);
        wanted.values().removeIf(assignment -> assignment.searched);
        if (searching || (wanted.isEmpty() && markChecked)) {
            return;
        }
        searching = true;
        boolean needsMark = !markChecked;
        long nowMillis = context.millis();
        StoreHistory history = context.origin().history();
        context.queue().add(archive -> {
            ChainHeads search = new ChainHeads(
                    new ClusterArchive(archive, ring.clusterId()),
                    ring,
                    context.settings().maxUploadDelay().toMillis());
            if (needsMark) {
                search.lastMark(context.node().storeId()).ifPresent(mark -> history.check(mark, ring));
            }
            Map<Integer, Chain.Head> heads = search.find(wanted.keySet(), nowMillis);
            return () -> {
                searching = false;
                markChecked = true;
                if (search.foundEarlierHistory()) {
                    check.requestListing(ring);
                }
                if (!history.isRolledBack(ring)) {
                    continueChains(wanted, heads);
                }
            };
        });
    }

    private void continueChains(Map<Integer, Assignment> searched, Map<Integer, Chain.Head> heads) {
        searched.values().forEach(assignment -> assignment.searched = true);
        heads.forEach((partition, head) -> {
            Assignment assignment = Objects.requireNonNull(searched.get(partition));
            assignment.uploadedFloor = head.position().floor();
            assignment.uploaded = head.lastRound();
            assignment.chain = new Chain(context, head, sealer::onBuffered);
        });
    }

    // --- snapshots

    /** Partitions take turns, so that one whose snapshots fail does not block the others. */
    private void startSnapshot(Ring ring) {
        for (int step = 1;
                step <= partitions && snapshot == null && context.queue().hasRoom();
                step++) {
            int partition = (snapshotPartition + step) % partitions;
            Assignment assignment = assignments.get(partition);
            if (assignment != null
                    && assignment.searched
                    && (assignment.chain == null
                            || assignment.chain.needsSnapshot(ring, assignment.damagedBeforeMillis))) {
                SnapshotResult result = new SnapshotResult(assignment);
                snapshot = assignment.chain == null
                        ? new SnapshotWriter(context, ring, partition, "", "", result)
                        : assignment.chain.startSnapshot(ring, result);
                snapshotPartition = partition;
            }
        }
    }

    private final class SnapshotResult implements SnapshotWriter.Listener {
        private final Assignment assignment;

        SnapshotResult(Assignment assignment) {
            this.assignment = assignment;
        }

        @Override
        public void onSnapshot(String name, Snapshot manifest, RecordFeed.Position position) {
            snapshot = null;
            if (assignment.chain == null) {
                chainStartedMillis = context.millis();
                assignment.chain = new Chain(
                        context,
                        new Chain.Head("", name, manifest, 0, position, manifest.endMillis(), Chunk.Round.NONE),
                        sealer::onBuffered);
            } else {
                assignment.chain.useSnapshot(name, manifest);
            }
            Optional.ofNullable(context.node().rings().get()).ifPresent(Archiver.this::startSnapshot);
        }

        @Override
        public void onSnapshotFailed() {
            snapshot = null;
        }
    }
}
