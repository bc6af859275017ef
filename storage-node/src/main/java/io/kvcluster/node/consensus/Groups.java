package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The room's front: the groups of this node's partitions, on their loops. */
public final class Groups implements GroupLeaders {
    /**
     * What it is joined to.
     *
     * @param rings the ring in use, null before the first; any thread
     * @param replicas by partition; partition p belongs to loop p mod size of {@code loops}
     * @param randoms a source of chance for each loop
     * @param copies brings records of another store here
     * @param firstGroup runs when this store takes part in a group from now on, for good: members that know of none are refused then. Any thread
     * @param fenced hears of a key that is fenced here, and that no leader has taken over for a while: a strong read ends that
     */
    public record Setup(
            String storeId,
            Clock clock,
            Supplier<@Nullable Ring> rings,
            Supplier<ConflictPolicy> policies,
            List<PartitionReplica> replicas,
            List<Loop> loops,
            Supplier<RandomGenerator> randoms,
            Peers peers,
            RaftLog log,
            Supplier<LogSpace> space,
            LongSupplier headroom,
            CopyRequests copies,
            FencedKeys fenced,
            Runnable firstGroup,
            GroupSettings settings) {
        public Setup {
            replicas = List.copyOf(replicas);
            loops = List.copyOf(loops);
        }
    }

    /** On the partition's loop. */
    public interface CopyRequests {
        /** This store is to have all that the other one holds of the partition; {@link #exchanged} tells when it has. */
        void wanted(int partition, String storeId);
    }

    /** On the partition's loop. */
    public interface FencedKeys {
        void waits(int partition, Key key);
    }

    /**
     * What the groups do, and did since the start.
     *
     * @param led by this store
     * @param leaderless take part here, and know no leader
     * @param lag entries that the slowest member of a group lacks which this store leads
     * @param won elections
     * @param takenOver keys, from their quorums
     * @param copies times that this store lacked more entries than a leader still had, and got records
     */
    public record Report(int led, int leaderless, long lag, long won, long takenOver, long copies) {}

    /**
     * The partitions whose groups cannot serve here, by cause.
     *
     * @param leaderless without a known leader for several seconds
     * @param incomplete this replica lost data, and no leader has restored it yet
     * @param stalled led here, and unable to commit for several seconds
     * @param usesRaft this node takes part in at least one group
     */
    public record Health(List<Integer> leaderless, List<Integer> incomplete, List<Integer> stalled, boolean usesRaft) {
        static final Health GOOD = new Health(List.of(), List.of(), List.of(), false);

        public Health {
            leaderless = List.copyOf(leaderless);
            incomplete = List.copyOf(incomplete);
            stalled = List.copyOf(stalled);
        }
    }

    private final Setup setup;
    private final CapableMembers capable;
    private final GroupTally tally;
    private final FollowedLeaders followed;
    private final List<LoopGroups> loops = new ArrayList<>();

    public Groups(Setup setup, GroupEvents events) {
        this.setup = setup;
        this.capable = new CapableMembers(setup.storeId(), setup.rings(), setup.peers(), setup.firstGroup());
        this.tally = new GroupTally(setup.storeId(), setup.replicas().size(), events);
        this.followed = new FollowedLeaders(setup.replicas().size());
        for (int i = 0; i < setup.loops().size(); i++) {
            RandomGenerator random = setup.randoms().get();
            RaftMemory memory = new RaftMemory(
                    setup.settings().memoryBytes() / setup.loops().size(),
                    () -> setup.headroom().getAsLong() / setup.loops().size());
            GroupTies ties = new GroupTies(
                    setup.storeId(),
                    setup.loops().get(i),
                    setup.clock(),
                    random,
                    setup.settings(),
                    setup.peers(),
                    setup.log(),
                    setup.space(),
                    memory,
                    new EntryLoader(setup.log(), memory),
                    setup.copies(),
                    tally,
                    new DelaySettings(random),
                    new Confirmations(setup.loops().get(i), setup.clock(), setup.peers()),
                    followed);
            loops.add(new LoopGroups(i, setup, ties, capable));
        }
    }

    /** Any thread, once. */
    public void start() {
        loops.forEach(loop -> loop.loop().post(loop::start));
    }

    /**
     * Other replicas are to lead. Any thread, before {@link #stop}.
     *
     * @param done runs when they do, or this took too long
     */
    public void handOver(Runnable done) {
        AtomicInteger busy = new AtomicInteger(loops.size());
        for (LoopGroups loop : loops) {
            loop.loop()
                    .post(() -> loop.handOver(() -> {
                        if (busy.decrementAndGet() == 0) {
                            done.run();
                        }
                    }));
        }
    }

    /** They do nothing more. Any thread. */
    public void stop() {
        loops.forEach(loop -> loop.loop().post(loop::stop));
    }

    public void serve(RequestTable table) {
        table.onPartition(
                BodyCase.GROUP_MESSAGE,
                request -> of(request.partition())
                        .received(
                                request.partition(),
                                request.storeId(),
                                request.message().getGroupMessage()));
        table.onNode(BodyCase.CONFIRM_REQUEST, followed::serve);
        table.onPartition(BodyCase.FENCE_REQUEST, new FenceRequests(setup.replicas(), setup.settings())::serve);
    }

    /** This store has all that the other one held when it had applied the group's entries up to an index. On the partition's loop. */
    public void exchanged(int partition, long itsApplied) {
        of(partition).exchanged(partition, itsApplied);
    }

    /** Index up to which the partition's copy has the group's entries, durably. On the partition's loop. */
    public long applied(int partition) {
        return of(partition).applied(partition);
    }

    /** Whether the records may lack a write that was committed before the partition changed at this epoch. On the partition's loop. */
    public boolean lacksEntriesBefore(int partition, long changedEpoch) {
        return of(partition).lacksEntriesBefore(partition, changedEpoch);
    }

    /** False while the partition is damaged and its group has not recorded that yet. On the partition's loop. */
    public boolean hasRecordedDamage(int partition) {
        return of(partition).hasRecordedDamage(partition);
    }

    @Override
    public @Nullable String missing() {
        return capable.missing();
    }

    /** The partition's group lost records here that are not back yet: this replica's vote proves nothing until then. Any thread. */
    public boolean isIncomplete(int partition) {
        return of(partition).incomplete().contains(partition);
    }

    /** One for each partition that moves and that this store holds. Any thread. */
    public List<MovingGroup> moving() {
        return loops.stream().flatMap(loop -> loop.moving().stream()).toList();
    }

    /** Any thread. */
    public Report report() {
        return tally.report();
    }

    /** Any thread. */
    public Health health() {
        List<Health> all = loops.stream().map(LoopGroups::health).toList();
        return new Health(
                sorted(all, Health::leaderless),
                sorted(all, Health::incomplete),
                sorted(all, Health::stalled),
                all.stream().anyMatch(Health::usesRaft));
    }

    private static List<Integer> sorted(List<Health> all, Function<Health, List<Integer>> partitions) {
        return all.stream().map(partitions).flatMap(List::stream).sorted().toList();
    }

    /** Heap that the entries of all groups take. Any thread. */
    public long memoryBytes() {
        return loops.stream().mapToLong(LoopGroups::memoryUsed).sum();
    }

    public long memoryLimitBytes() {
        return setup.settings().memoryBytes();
    }

    /**
     * A group that this store leads.
     *
     * @param ring epoch in which the group got its present members; the first part of the term
     * @param election its number under that ring; the second part
     * @param lag entries that the slowest member lacks
     */
    public record Led(int partition, long ring, long election, long lag) {}

    /** Any thread. */
    public List<Led> led() {
        return tally.led();
    }

    /** The store that leads the partition's group, as this one knows; null also when it takes no part. Any thread. */
    public @Nullable String knownLeader(int partition) {
        return tally.leader(partition);
    }

    /** The store that leads more than half of the groups here; after a fail-over it is known partition by partition. Any thread. */
    public Optional<String> leaderOfMost() {
        return tally.leaderOfMost();
    }

    private LoopGroups of(int partition) {
        return loops.get(partition % loops.size());
    }

    // --- for coordinators

    @Override
    public @Nullable String leader(int partition) {
        return of(partition).leader(partition);
    }

    @Override
    public boolean holds(int partition, Key key, long version) {
        return of(partition).holds(partition, key, version);
    }

    @Override
    public void whenShown(int partition, Consumer<Boolean> then) {
        of(partition).whenShown(partition, then);
    }

    @Override
    public void read(int partition, Key key, Answer answer) {
        of(partition).read(partition, key, answer);
    }

    @Override
    public void write(int partition, Write write, Answer answer) {
        of(partition).write(partition, write, answer);
    }

    @Override
    public void confirmLeadership(int partition, Consumer<Boolean> then) {
        of(partition).confirmLeadership(partition, then);
    }
}
