package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.Answer;
import io.kvcluster.node.coordinator.GroupLeaders.Unserved;
import io.kvcluster.node.coordinator.GroupLeaders.Write;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.Members;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups of one core loop. A group that never had an entry is dormant: it starts with the first operation that
 * needs it or the first message from another replica. Confined to its loop.
 */
final class LoopGroups implements GroupRecovery.Host {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupSettings.TICK_MILLIS);
    private static final int TICKS_BETWEEN_LOOKS = 20;

    private static final int TICKS_BETWEEN_REPORTS = 5;
    private static final long SHRINK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final int number;
    private final Groups.Setup setup;
    private final GroupTies ties;
    private final CapableMembers capable;
    private final Map<Integer, Hosted> groups; // sized so that iteration follows partition order

    private final LeftFences fences;
    private final ReturnedLinks links;
    private final GroupRecovery recovery;
    private final ShutdownTransfer shutdown;

    private @Nullable Ring followed;
    private volatile List<MovingGroup> moving = List.of();
    private volatile Set<Integer> incomplete = Set.of();

    private volatile Groups.Health health = Groups.Health.GOOD;
    private volatile long memoryUsed;
    private Set<String> fullDisks = Set.of();
    private long shrunkNanos;
    private int ticks;
    private boolean stopped;

    private record Hosted(Group group, LeaderOperations operations, Releases releases) {}

    LoopGroups(int number, Groups.Setup setup, GroupTies ties, CapableMembers capable) {
        this.capable = capable;
        this.number = number;
        this.setup = setup;
        this.groups = HashMap.newHashMap(2 * setup.replicas().size());
        this.ties = ties;
        this.fences = new LeftFences(setup.callbacks().fenced());
        this.links = new ReturnedLinks(ties.peers());
        this.recovery = new GroupRecovery(this, setup, ties);
        this.shutdown = new ShutdownTransfer(
                ties.clock(), () -> groups.values().stream().map(Hosted::group));
    }

    Loop loop() {
        return ties.loop();
    }

    // --- timers

    void start() {
        shrunkNanos = ties.clock().nanos();
        tick();
    }

    /** See {@link ShutdownTransfer#start}. */
    void handOver(Runnable done) {
        shutdown.start(done);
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
        shutdown.tick(ticks);
        if (++ticks % TICKS_BETWEEN_LOOKS == 0) {
            lookForFences();
            openLed();
            release();
            if (capable.hasBegun()) {
                recovery.openDamaged();
            }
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
                recovery.open(each.getKey());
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
        return hosted == null ? recovery.isUnread(partition) : hosted.group().lacksEntriesBefore(changedEpoch);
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
    @Override
    public boolean takesPart(Ring ring, int partition) {
        GroupSide copy = setup.replicas().get(partition).group();
        boolean outdated = ring.joins(partition, ties.storeId()) && copy.copyBegun() != ring.copyEpoch(partition);
        return ring.isHolder(partition, ties.storeId()) && !outdated;
    }

    /** Reopens the groups that have persisted state after a restart. */
    private void wakeKept() {
        for (int partition = number;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            recovery.openIfPersisted(partition);
        }
    }

    // --- opening a group

    /**
     * Starts the group if necessary. The caller has evidence that every member supports Raft: a message from another replica, single-leader mode,
     * or an operation, whose coordinator has checked {@link CapableMembers}. This node's own knowledge may be incomplete after a restart.
     */
    private void with(int partition, Runnable then) {
        if (groups.containsKey(partition)) {
            then.run();
        } else {
            recovery.openThen(partition, then);
        }
    }

    @Override
    public boolean isRunning(int partition) {
        return groups.containsKey(partition);
    }

    @Override
    public void refreshMembership(int partition) {
        follow(ring(), partition);
    }

    @Override
    public void start(int partition, Members members, KeptGroup kept) {
        GroupSide copy = setup.replicas().get(partition).group();
        capable.begin();
        ties.events().began(partition);
        Group group = new Group(ties, partition, copy, members, kept);
        if (!fullDisks.isEmpty()) {
            group.disksFull(fullDisks);
        }
        LeaderOperations operations = new LeaderOperations(ties, group, partition, this::ring, setup.policies());
        groups.put(partition, new Hosted(group, operations, new Releases(copy, operations::release)));
    }

    /** A store that a forced recovery excluded has no current ring. Its operations in flight end under the last one. */
    private Ring ring() {
        Ring ring = setup.node().rings().get();
        return ring != null ? ring : Objects.requireNonNull(followed, "a Raft group is running without a ring");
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
                ? followed != null && !recovery.isOpening(partition)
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
            then.accept(!recovery.isOpening(partition));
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
        shutdown.requestArrived();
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
