package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.Answer;
import io.kvcluster.node.coordinator.GroupLeaders.Unserved;
import io.kvcluster.node.coordinator.GroupLeaders.Write;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.Members;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft groups of one core loop. A group that never had an entry is dormant: it starts with the first operation that
 * needs it or the first message from another replica. Confined to its loop.
 */
final class LoopGroups {
    private static final Logger LOG = LoggerFactory.getLogger(LoopGroups.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupSettings.TICK_MILLIS);
    private static final int TICKS_BETWEEN_LOOKS = 20;
    private static final int TICKS_FOR_A_SUCCESSOR = 5;
    private static final int TICKS_BETWEEN_REPORTS = 5;
    private static final long SHRINK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final int number;
    private final Groups.Setup setup;
    private final GroupTies ties;
    private final CapableMembers capable;
    private final Map<Integer, Hosted> groups; // sized so that iteration follows partition order

    private final LeftFences fences;
    private final ReturnedLinks links;
    private final LogSalvage salvage;

    private @Nullable Ring followed;
    private volatile List<MovingGroup> moving = List.of();
    private volatile Set<Integer> incomplete = Set.of();
    /** Partitions whose Raft state has not been read from disk yet. */
    private final Set<Integer> unknown = new HashSet<>();

    /** Partitions that were damaged when the node started: they may have lost every trace of their groups. */
    private final Set<Integer> damagedAtStart = new TreeSet<>();

    private volatile Groups.Health health = Groups.Health.GOOD;
    private volatile long memoryUsed;
    private Set<String> fullDisks = Set.of();
    private long shrunkNanos;
    private int ticks;
    private boolean stopped;
    private @Nullable Runnable whenHandedOver;
    private long handOverUntil;
    /** Whether a client operation was routed to this node since the last tick. */
    private boolean asked;

    private record Hosted(Group group, LeaderOperations operations, Releases releases) {}

    LoopGroups(int number, Groups.Setup setup, GroupTies ties, CapableMembers capable) {
        this.capable = capable;
        this.number = number;
        this.setup = setup;
        this.groups = HashMap.newHashMap(2 * setup.replicas().size());
        this.ties = ties;
        this.fences = new LeftFences(setup.callbacks().fenced());
        this.links = new ReturnedLinks(ties.peers());
        this.salvage = new LogSalvage(ties);
    }

    Loop loop() {
        return ties.loop();
    }

    // --- timers

    void start() {
        shrunkNanos = ties.clock().nanos();
        tick();
    }

    /** @param done runs when all transferable leaderships are transferred and all proposals are decided */
    void handOver(Runnable done) {
        whenHandedOver = done;
        handOverUntil = ties.clock().nanos() + HAND_OVER_NANOS;
        groups.values().forEach(hosted -> hosted.group().transfer());
    }

    private void lookWhetherHandedOver(Runnable done) {
        boolean busy = asked
                || groups.values().stream().anyMatch(hosted -> hosted.group().isBusy());
        asked = false;
        if (busy && ties.clock().nanos() < handOverUntil) {
            if (ticks % TICKS_FOR_A_SUCCESSOR == 0) {
                groups.values().forEach(hosted -> hosted.group().transfer());
            }
        } else {
            whenHandedOver = null;
            done.run();
        }
    }

    void stop() {
        stopped = true;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        ties.loop().after(TICK_NANOS, this::tick);
        follow();
        List<String> returned = followed == null ? List.of() : links.among(followed.members());
        for (Hosted hosted : groups.values()) {
            if (hosted.group().leads()) {
                returned.forEach(hosted.group()::linkLost);
            }
            hosted.group().tick();
        }
        followFullDisks();
        relieveMemory();
        Runnable done = whenHandedOver;
        if (done != null) {
            lookWhetherHandedOver(done);
        }
        if (++ticks % TICKS_BETWEEN_LOOKS == 0) {
            lookForFences();
            openLed();
            release();
            openDamaged();
            groups.values().forEach(hosted -> hosted.group().maintain());
        }
        if (ticks % TICKS_BETWEEN_REPORTS == 0) {
            memoryUsed = ties.memory().used();
            health = new Groups.Health(
                    partitions(Group::isLeaderless),
                    partitions(group -> !group.isWhole()),
                    partitions(Group::isStalled),
                    !groups.isEmpty());
        }
    }

    private List<Integer> partitions(Predicate<Group> selected) {
        return groups.entrySet().stream()
                .filter(each -> selected.test(each.getValue().group()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** A snapshot from the last few ticks. Thread-safe. */
    Groups.Health health() {
        return health;
    }

    /** A snapshot from the last few ticks. Thread-safe. */
    long memoryUsed() {
        return memoryUsed;
    }

    private void followFullDisks() {
        if (followed == null || groups.isEmpty()) {
            return;
        }
        Set<String> full = followed.members().stream()
                .map(Member::getStoreId)
                .filter(ties.peers()::isDiskFull)
                .collect(Collectors.toUnmodifiableSet());
        if (!full.equals(fullDisks)) {
            fullDisks = full;
            groups.values().forEach(hosted -> hosted.group().disksFull(full));
        }
    }

    /** Runs on each tick, and between ticks when operations or entries arrive. */
    private void relieveMemory() {
        RaftMemory memory = ties.memory();
        boolean pressed = memory.isUnderPressure();
        if ((pressed || memory.lacksHeadroom()) && ties.clock().nanos() - shrunkNanos >= SHRINK_EVERY_NANOS) {
            shrunkNanos = ties.clock().nanos();
            Event.Lacking lacking = memory.hasTooManyEntries() ? Event.Lacking.ANYBODY : Event.Lacking.THE_SILENT;
            for (Hosted hosted : groups.values()) {
                hosted.group().storeNow();
                if (pressed) {
                    hosted.group().shrink(lacking);
                }
            }
        }
        ties.loader().resume();
    }

    /** Once this node is known to use Raft, a damaged partition counts as one whose group lost data, also if no trace of the group is left. */
    private void openDamaged() {
        if (capable.hasBegun()) {
            List.copyOf(damagedAtStart).forEach(this::open);
        }
    }

    /** Keys are not released while the partition moves, because a joining replica may not have the deletion yet. */
    private void release() {
        Ring ring = followed;
        if (ring != null && capable.canRelease()) {
            groups.forEach((partition, hosted) -> {
                if (hosted.group().leads() && !ring.moves(partition)) {
                    hosted.releases().look();
                }
            });
        }
    }

    private void lookForFences() {
        for (int partition = number;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            fences.look(partition, setup.replicas().get(partition).group());
        }
        fences.end();
    }

    // --- ring changes

    /** Also runs before a message is handled, because the message may have waited for this ring. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only repeats the update
    private void followRing() {
        Ring ring = setup.node().rings().get();
        if (ring != null && ring != followed) {
            boolean first = followed == null;
            followed = ring;
            ties.delays().follow(ring);
            for (Integer partition : List.copyOf(groups.keySet())) {
                follow(ring, partition);
            }
            if (first) {
                wakeKept();
            }
            openLed();
        }
    }

    private void follow() {
        followRing();
        Ring ring = followed;
        if (ring == null) {
            return;
        }
        for (Map.Entry<Integer, Hosted> each : List.copyOf(groups.entrySet())) {
            if (each.getValue().group().lostData()) {
                close(each.getKey(), each.getValue());
                open(each.getKey());
            }
        }
        moving = moving(ring);
        incomplete = groups.entrySet().stream()
                .filter(each -> !each.getValue().group().isWhole())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Partitions whose replicas lost data and are not restored yet, as of the last tick. Thread-safe. */
    Set<Integer> incomplete() {
        return incomplete;
    }

    /** In single-leader mode, groups start before the first request. */
    private void openLed() {
        Ring ring = followed;
        if (ring == null || ring.table().getMode() != Mode.SINGLE_LEADER) {
            return;
        }
        for (int partition = number;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            if (ring.isWrittenByLeader(partition) && takesPart(ring, partition)) {
                with(partition, () -> {});
            }
        }
    }

    private List<MovingGroup> moving(Ring ring) {
        List<MovingGroup> found = new ArrayList<>();
        for (int partition : ring.moving()) {
            if (partition % setup.node().loops().size() == number && ring.isHolder(partition, ties.storeId())) {
                long changedEpoch = ring.changedEpoch(partition);
                found.add(new MovingGroup(partition, changedEpoch, lacksEntriesBefore(partition, changedEpoch)));
            }
        }
        return found;
    }

    boolean lacksEntriesBefore(int partition, long changedEpoch) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? unknown.contains(partition) : hosted.group().lacksEntriesBefore(changedEpoch);
    }

    /** As of the last tick. Thread-safe. */
    List<MovingGroup> moving() {
        return moving;
    }

    private void follow(Ring ring, int partition) {
        Hosted hosted = groups.get(partition);
        if (hosted == null) {
            return;
        }
        Members members = GroupMembers.of(ring, partition);
        if (takesPart(ring, partition) && !hosted.group().isLearnerBefore(members.recoveryEpoch())) {
            hosted.group().changed(members);
        } else {
            close(partition, hosted);
            ties.log().forget(partition);
        }
    }

    private void close(int partition, Hosted hosted) {
        hosted.group().close();
        groups.remove(partition);
        ties.events().ended(partition);
    }

    /**
     * False while a joining store still has an outdated replica, which is dropped before the partition is copied again.
     */
    private boolean takesPart(Ring ring, int partition) {
        GroupSide copy = setup.replicas().get(partition).group();
        boolean outdated = ring.joins(partition, ties.storeId()) && copy.copyBegun() != ring.copyEpoch(partition);
        return ring.isHolder(partition, ties.storeId()) && !outdated;
    }

    /** Reopens the groups that have persisted state after a restart. */
    private void wakeKept() {
        for (int partition = number;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            int each = partition;
            unknown.add(each);
            open(each, kept -> kept.state() != null || !kept.whole());
        }
    }

    // --- opening a group

    /** A group that is being read from the disk. */
    private static final class Opening {
        /** Messages and operations that arrived during the read. */
        final List<Runnable> waiting = new ArrayList<>();

        Predicate<RaftLog.Kept<HeldEntry>> wanted;

        Opening(Predicate<RaftLog.Kept<HeldEntry>> wanted) {
            this.wanted = wanted;
        }
    }

    private final Map<Integer, Opening> opening = new TreeMap<>();

    /**
     * Starts the group if necessary. The caller has evidence that every member supports Raft: a message from another replica, single-leader mode,
     * or an operation, whose coordinator has checked {@link CapableMembers}. This node's own knowledge may be incomplete after a restart.
     */
    private void with(int partition, Runnable then) {
        if (groups.containsKey(partition)) {
            then.run();
        } else {
            open(partition);
            Opening begun = opening.get(partition);
            if (begun == null) {
                then.run();
            } else {
                begun.waiting.add(then);
            }
        }
    }

    private void open(int partition) {
        open(partition, _ -> true);
    }

    /** @param wanted decides from the persisted state whether to start the group */
    private void open(int partition, Predicate<RaftLog.Kept<HeldEntry>> wanted) {
        if (groups.containsKey(partition)) {
            return;
        }
        Opening other = opening.get(partition);
        if (other != null) {
            other.wanted = other.wanted.or(wanted);
            return;
        }
        Opening begun = new Opening(wanted);
        opening.put(partition, begun);
        ties.log().kept(partition, HeldEntry::summarize, kept -> {
            Ring ring = setup.node().rings().get();
            GroupSide copy = setup.replicas().get(partition).group();
            if (ring == null || !takesPart(ring, partition) || copy.judge(ring.epoch()) != null) {
                damagedAtStart.remove(partition);
                end(partition);
            } else if (begun.wanted.test(kept)) {
                opened(partition, kept, copy, ring);
            } else {
                // A copy in progress is marked as damaged too, but has lost nothing.
                if (unknown.contains(partition) && copy.damaged() && !ring.copies(partition, ties.storeId())) {
                    damagedAtStart.add(partition);
                }
                end(partition);
            }
        });
    }

    private void opened(int partition, RaftLog.Kept<HeldEntry> found, GroupSide copy, Ring ring) {
        Members members = GroupMembers.of(ring, partition);
        boolean unknownLoss = damagedAtStart.remove(partition) || copy.damaged() || found.stateLost();
        if (isNew(partition, found, copy)) {
            ties.log().forget(partition);
            host(partition, copy, members, KeptGroup.NOTHING);
            return;
        }
        KeptGroup kept = KeptGroup.NOTHING;
        try {
            kept = KeptGroup.of(found);
        } catch (UnreadableException bad) {
            LOG.error("Partition {}: the Raft state is unreadable: {}", partition, bad.getMessage());
            unknownLoss = true;
        }
        if (!unknownLoss && found.whole()) {
            host(partition, copy, members, kept);
            return;
        }
        LOG.warn("Partition {}: this replica lost Raft data and is incomplete until a leader restores it", partition);
        KeptGroup rest = unknownLoss || found.state() == null
                ? kept.withUnknownLoss(members.epoch(), ring.epoch(), Hlc.millis(copy.now()))
                : kept.withDamagedEntries(found, ring.epoch());
        Runnable replaceLog = () -> ties.log().write(partition, rest.toWrite(), () -> {
            host(partition, copy, members, rest);
            follow(ring(), partition); // a ring may have arrived during the write
        });
        if (members.sets().stream().allMatch(set -> set.voters().equals(List.of(ties.storeId())))) {
            salvage.apply(partition, copy, found.first(), found.last(), replaceLog);
        } else {
            replaceLog.run();
        }
    }

    /**
     * A joining store has made no Raft promises yet. Any persisted state belongs to an earlier membership or to a
     * replica that has since been dropped.
     */
    private boolean isNew(int partition, RaftLog.Kept<HeldEntry> found, GroupSide copy) {
        Ring ring = ring();
        return ring.copies(partition, ties.storeId()) || KeptGroup.ring(found) < copy.copyBegun();
    }

    private void host(int partition, GroupSide copy, Members members, KeptGroup kept) {
        capable.begin();
        ties.events().began(partition);
        Group group = new Group(ties, partition, copy, members, kept);
        if (!fullDisks.isEmpty()) {
            group.disksFull(fullDisks);
        }
        LeaderOperations operations = new LeaderOperations(ties, group, partition, this::ring, setup.policies());
        groups.put(partition, new Hosted(group, operations, new Releases(copy, operations::release)));
        end(partition);
    }

    /** A store that a forced recovery excluded has no current ring. Its operations in flight end under the last one. */
    private Ring ring() {
        Ring ring = setup.node().rings().get();
        return ring != null ? ring : Objects.requireNonNull(followed, "a Raft group is running without a ring");
    }

    private void end(int partition) {
        unknown.remove(partition);
        Opening ended = opening.remove(partition);
        if (ended != null) {
            ended.waiting.forEach(Runnable::run);
        }
    }

    // --- messages and operations

    void received(int partition, String from, ByteString message) {
        followRing();
        relieveMemory();
        with(partition, () -> {
            Hosted hosted = groups.get(partition);
            if (hosted != null && !stopped) {
                try {
                    hosted.group().received(from, message);
                } catch (UnreadableException bad) {
                    ties.peers().unreadable(from, bad);
                }
            }
        });
    }

    void exchanged(int partition, long itsApplied) {
        Hosted hosted = groups.get(partition);
        if (hosted != null) {
            hosted.group().copied(itsApplied);
        }
    }

    boolean hasRecordedDamage(int partition) {
        if (!setup.replicas().get(partition).group().damaged()) {
            return true;
        }
        Hosted hosted = groups.get(partition);
        return hosted == null
                ? followed != null && !opening.containsKey(partition)
                : !hosted.group().lostData();
    }

    long applied(int partition) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? 0 : hosted.group().storedUpTo();
    }

    /** Whether the local replica has this version of the key or a later one. */
    boolean holds(int partition, Key key, long version) {
        RecordMeta meta = setup.replicas().get(partition).group().shown(key);
        return meta != null && meta.ownership() == KeyOwnership.OWNED && meta.greatestHlc() >= version;
    }

    /** False while the log is still being loaded, and if this replica has lost entries: an acknowledged write may be missing then. */
    void whenShown(int partition, Consumer<Boolean> then) {
        followRing();
        Hosted hosted = groups.get(partition);
        if (hosted == null) {
            then.accept(!opening.containsKey(partition));
        } else if (!hosted.group().isWhole()) {
            then.accept(false);
        } else {
            hosted.group().whenStored(then);
        }
    }

    void confirmLeadership(int partition, Consumer<Boolean> then) {
        Hosted hosted = groups.get(partition);
        if (hosted == null || stopped) {
            then.accept(false);
        } else {
            hosted.operations().confirmLeadership(confirmed -> {
                if (confirmed) {
                    hosted.group().whenAppliedAreStored(then);
                } else {
                    then.accept(false);
                }
            });
        }
    }

    @Nullable String leader(int partition) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? null : hosted.group().leader();
    }

    void read(int partition, Key key, Answer answer) {
        led(partition, answer, hosted -> hosted.operations().read(key, answer));
    }

    void write(int partition, Write write, Answer answer) {
        led(partition, answer, hosted -> hosted.operations().write(write, answer));
    }

    private void led(int partition, Answer answer, Consumer<Hosted> then) {
        asked = true;
        relieveMemory();
        with(partition, () -> {
            Hosted hosted = groups.get(partition);
            if (hosted == null || stopped) {
                answer.refused(Unserved.NOT_THE_LEADER);
            } else if (hosted.group().leads()) {
                then.accept(hosted);
            } else {
                hosted.group().wanted();
                answer.refused(hosted.group().lacksVoters() ? Unserved.NO_QUORUM : Unserved.NOT_THE_LEADER);
            }
        });
    }
}
