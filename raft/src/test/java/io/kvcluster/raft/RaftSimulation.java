package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the replicas of one Raft group in virtual time. The seed determines the behaviour of disks, links and
 * clocks. Messages are delayed by up to ten election timeouts, duplicated or lost. Processes pause, crash and lose
 * their data, and the membership changes.
 *
 * <p>Safety invariants are checked after each step. At the end, the group must make progress.
 */
final class RaftSimulation {
    private static final long FAULTS_MILLIS = 20_000;
    private static final long ELECTION_MILLIS = 500;

    private static final long MOST_TASKS = 300_000;

    private record Task(long at, long number, Runnable run) {}

    /** Limits are small, so that state transfers are frequent. */
    private static final RaftConfig CALM = new RaftConfig(10, 2, 2, 3, 300, 900, 4, 2_000, 40, 12, 40);
    /** Replicas often start elections simultaneously, and each append carries one entry. */
    private static final RaftConfig RESTLESS = new RaftConfig(4, 0, 2, 3, 1, 900, 8, 2_000, 40, 12, 10);

    final Random random;
    final RaftConfig config;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(java.util.Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
    /** Percentage of messages that are delayed by up to ten election timeouts. */
    private final int held;

    private long now;
    private long tasksMade;
    private long tasksRun;
    private long ids;
    private long tokens;
    private boolean quiet;
    private final List<String> trace = new ArrayList<>();
    private final boolean traced;

    private final Map<String, SimReplica> replicas = new TreeMap<>();
    private final Set<String> cut = new HashSet<>();
    private RaftMembers members;
    /** Whether a leader has committed an entry in the current epoch, which allows the next membership change. */
    private boolean carried;

    private boolean recordsWereLost;
    /** Any replica may lose data at any time, whatever the quorums are. */
    private boolean unlimitedLoss;

    private boolean recovered;

    private final Map<Term, String> leaders = new HashMap<>();
    private final Map<LogPosition, Long> entries = new HashMap<>();
    private final TreeMap<Long, SimDisk.Kept> committed = new TreeMap<>();
    private final Map<Long, Long> readFloors = new HashMap<>();
    private @Nullable String violation;

    /**
     * The outcome of one run.
     *
     * @param committed number of committed entries
     */
    record Result(
            Optional<String> violation, int committed, int reads, int terms, boolean recovered, List<String> trace) {}

    private int reads;
    private final long seed;

    private RaftSimulation(long seed, boolean traced) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.seed = seed;
        this.traced = traced;
        this.config = random.nextInt(3) == 0 ? RESTLESS : CALM;
        this.held = random.nextInt(2) == 0 ? 1 : 6;
        int voters = 1 + random.nextInt(5);
        if (voters == 2 && random.nextBoolean()) {
            voters = 3;
        }
        List<String> names = new ArrayList<>();
        for (int i = 0; i < voters; i++) {
            names.add("r" + i);
        }
        int copies = random.nextInt(3) > 0 ? voters / 2 + 1 : 1 + random.nextInt(voters);
        this.members = new RaftMembers(1, new VoterSet(names, copies, Set.of()));
        for (int i = 0; i < voters + 2; i++) {
            replicas.put("r" + i, new SimReplica(this, "r" + i, members));
        }
    }

    static Result run(long seed, boolean traced) {
        return result(new RaftSimulation(seed, traced));
    }

    /** No acknowledged entry may be lost before a forced recovery, and the group has to work after one. */
    static Result runWithUnlimitedLoss(long seed, boolean traced) {
        RaftSimulation simulation = new RaftSimulation(seed, traced);
        simulation.unlimitedLoss = true;
        return result(simulation);
    }

    private static Result result(RaftSimulation simulation) {
        simulation.run();
        return new Result(
                Optional.ofNullable(simulation.violation),
                simulation.committed.size(),
                simulation.reads,
                simulation.leaders.size(),
                simulation.recovered,
                simulation.trace);
    }

    private void run() {
        replicas.values().forEach(SimReplica::boot);
        clients();
        faults();
        runFor(FAULTS_MILLIS);
        quiet = true;
        cut.clear();
        replicas.values().forEach(SimReplica::resume);
        replicas.values().forEach(SimReplica::boot);
        replicas.values().forEach(replica -> replica.adopt(members));
        runFor(10 * ELECTION_MILLIS + 6_000); // long enough for all delayed messages to arrive
        if (violation == null && unlimitedLoss && isBlockedByLoss()) {
            forceRecovery();
        }
        if (violation == null) {
            works();
        }
    }

    private boolean isBlockedByLoss() {
        Predicate<String> complete = name -> replicas.get(name).disk.replica.complete();
        return replicas.values().stream().allMatch(replica -> replica.raft == null || replica.raft.leader() == null)
                && !members.sets().stream().allMatch(set -> set.intersectsEveryCommitQuorum(complete));
    }

    /** After a forced recovery, only entries that a voter still holds must survive. */
    private void forceRecovery() {
        recovered = true;
        committed
                .entrySet()
                .removeIf(each -> members.voters().stream()
                        .noneMatch(voter -> replicas.get(voter)
                                .disk
                                .holds(each.getKey(), each.getValue().entry().term())));
        members = new RaftMembers(members.epoch() + 1, members.sets(), members.learners(), members.epoch() + 1);
        for (String learner :
                // The host also resets learners, because they may have committed entries that no voter has any more.
                members.learners()) {
            replicas.get(learner).crash();
            replicas.get(learner).disk = new SimDisk();
        }
        replicas.values().forEach(replica -> replica.adopt(members));
        runFor(10 * ELECTION_MILLIS);
    }

    private void works() {
        long before = committed.isEmpty() ? 0 : committed.lastKey();
        for (int i = 0; i < 20 && violation == null; i++) {
            replicas.values().forEach(replica -> replica.propose(1));
            runFor(200);
        }
        boolean all =
                replicas.values().stream().filter(SimReplica::isMember).allMatch(replica -> replica.applied() > before);
        boolean everybodyKnows = replicas.values().stream()
                .filter(SimReplica::isMember)
                .allMatch(replica -> replica.raft != null && replica.raft.leader() != null);
        if (!all || !everybodyKnows) {
            violated("no progress: " + before + " were committed, and now "
                    + replicas.values().stream()
                            .filter(SimReplica::isMember)
                            .map(replica -> replica.name + " has applied " + replica.applied() + ": " + replica.raft)
                            .toList());
        }
    }

    // --- time

    long now() {
        return now;
    }

    void after(long millis, Runnable run) {
        tasks.add(new Task(now + millis, tasksMade++, run));
    }

    private void runFor(long millis) {
        long until = now + millis;
        while (violation == null && !tasks.isEmpty() && tasks.element().at() <= until) {
            Task task = tasks.remove();
            now = task.at();
            if (++tasksRun > MOST_TASKS) {
                violated("a storm of messages");
            }
            task.run().run();
        }
        now = until;
    }

    // --- clients and faults

    long newId() {
        return ++ids;
    }

    private SimReplica any() {
        List<SimReplica> all = List.copyOf(replicas.values());
        return all.get(random.nextInt(all.size()));
    }

    private void clients() {
        after(random.nextInt(30), () -> {
            if (!quiet) {
                SimReplica replica = any();
                if (random.nextInt(3) > 0) {
                    replica.propose(1 + random.nextInt(4));
                } else {
                    readFloors.put(++tokens, committed.isEmpty() ? 0 : committed.lastKey());
                    replica.read(tokens);
                }
                clients();
            }
        });
    }

    private void faults() {
        after(random.nextInt(config == RESTLESS ? 150 : 600), () -> {
            if (!quiet) {
                fault(any());
                faults();
            }
        });
    }

    private void fault(SimReplica replica) {
        int millis = random.nextInt(3) == 0 ? random.nextInt(4_000) : random.nextInt(400);
        switch (random.nextInt(15)) {
            case 0, 1, 2 -> {
                replica.crash();
                if (unlimitedLoss) {
                    maybeLoseData(replica);
                } else if (random.nextInt(6) == 0 && mayLoseRecords(replica)) {
                    recordsWereLost = true;
                    replica.disk.loseRecords(replica.members.epoch());
                }
                after(millis, replica::boot);
            }
            case 3, 4 -> {
                replica.pause();
                after(millis, replica::resume);
            }
            case 5, 6, 7 -> {
                String from = replica.name;
                String to = any().name;
                boolean both = random.nextBoolean();
                cut(from, to, millis);
                if (both) {
                    cut(to, from, millis);
                }
            }
            case 12, 13, 14 -> island(replica, millis);
            case 8 -> replica.happens(new Event.TransferLeadership(any().name));
            case 9 ->
                replica.happens(new Event.Compact(
                        replica.applied() - random.nextInt(5), Event.LeftBehind.values()[random.nextInt(3)]));
            default -> changeMembers();
        }
    }

    private void maybeLoseData(SimReplica replica) {
        if (!replica.isMember() || random.nextInt(3) > 0) {
            return;
        }
        recordsWereLost = true;
        SimDisk disk = replica.disk;
        if (disk.log.isEmpty() || random.nextBoolean()) {
            disk.loseRecords(replica.members.epoch());
        } else {
            disk.loseEntriesFrom(disk.log.firstKey() + random.nextInt(disk.log.size()), replica.members.epoch());
        }
    }

    /** Only one replica may lose data at a time, and only if every committed entry also exists on another replica. */
    private boolean mayLoseRecords(SimReplica replica) {
        return replica.isMember()
                && members.sets().size() == 1
                && members.sets().getFirst().commitQuorum() > 1
                && replicas.values().stream().allMatch(each -> each.disk.replica.complete());
    }

    private void cut(String from, String to, int millis) {
        if (cut.add(from + ">" + to)) {
            replicas.get(from).happens(new Event.LinkLost(to));
            replicas.get(to).happens(new Event.LinkLost(from));
            after(millis, () -> cut.remove(from + ">" + to));
        }
    }

    /** Isolates the replica, sometimes together with a second one. Clients keep sending requests to them. */
    private void island(SimReplica replica, int millis) {
        Set<String> there = new HashSet<>(Set.of(replica.name));
        if (random.nextBoolean()) {
            there.add(any().name);
        }
        for (String one : there) {
            for (String other : replicas.keySet()) {
                if (!there.contains(other)) {
                    cut(one, other, millis);
                    cut(other, one, millis);
                }
            }
        }
    }

    /** Performs the next phase of a move: add learners, use both voter sets, then use only the target set. */
    private void changeMembers() {
        if (!carried) {
            return;
        }
        long epoch = members.epoch() + 1;
        VoterSet present = members.sets().getLast();
        if (members.sets().size() == 2) {
            members = new RaftMembers(epoch, present);
        } else if (!members.learners().isEmpty()) {
            members = new RaftMembers(epoch, List.of(present, wanted(present)), Set.of());
        } else {
            Set<String> join = new HashSet<>(wanted(present).voters());
            join.removeAll(present.voters());
            members = new RaftMembers(epoch, List.of(present), join);
        }
        carried = false;
        RaftMembers next = members;
        replicas.values().forEach(replica -> after(random.nextInt(1_500), () -> replica.adopt(next)));
    }

    /** Returns the target set: the first voter is replaced by a non-member. */
    private VoterSet wanted(VoterSet present) {
        List<String> voters = new ArrayList<>(present.voters());
        voters.removeFirst();
        replicas.keySet().stream()
                .filter(name -> !present.voters().contains(name))
                .findFirst()
                .ifPresent(voters::add);
        return new VoterSet(voters, Math.min(present.commitQuorum(), voters.size()), Set.of());
    }

    // --- disks and links

    long diskMillis() {
        return !quiet && random.nextInt(60) == 0 ? random.nextInt(1_500) : 1 + random.nextInt(12);
    }

    boolean mayCrashAfterAVote() {
        return !quiet && random.nextInt(config == RESTLESS ? 6 : 50) == 0;
    }

    SimReplica replica(String name) {
        return replicas.get(name);
    }

    void send(SimReplica from, String to, Message message, List<Long> idsOfEntries) {
        if (cut.contains(from.name + ">" + to)) {
            if (random.nextBoolean()) {
                after(
                        random.nextInt(5_000),
                        () -> arrives(from.name, to, message, idsOfEntries)); // resent on a new link
            }
            return;
        }
        int dice = quiet ? 0 : random.nextInt(100);
        long delay = dice >= 100 - held ? random.nextInt((int) (10 * ELECTION_MILLIS)) : 1 + random.nextInt(8);
        Message sent = dice == 51 ? shorter(message) : message;
        after(delay, () -> arrives(from.name, to, sent, idsOfEntries));
        if (dice == 50) {
            after(random.nextInt((int) (10 * ELECTION_MILLIS)), () -> arrives(from.name, to, message, idsOfEntries));
        }
    }

    /** Truncates an append, because other releases may send the same entries in smaller batches. */
    private Message shorter(Message message) {
        return message instanceof Message.Append append
                ? new Message.Append(
                        append.term(),
                        append.previous(),
                        append.entries()
                                .subList(0, random.nextInt(append.entries().size() + 1)),
                        append.commit(),
                        append.round(),
                        append.minMatchIndex(),
                        append.restoredGeneration())
                : message;
    }

    private void arrives(String from, String to, Message message, List<Long> idsOfEntries) {
        long first =
                message instanceof Message.Append append ? append.previous().index() + 1 : 0;
        replicas.get(to).step(new Event.Received(from, message), first, idsOfEntries);
    }

    // --- invariants

    void violated(String what) {
        if (violation == null) {
            violation = what;
        }
    }

    void leads(SimReplica replica, @Nullable String leader, Term term) {
        if (replica.name.equals(leader)) {
            String other = leaders.putIfAbsent(term, leader);
            if (other != null && !other.equals(leader)) {
                violated(other + " and " + leader + " lead in term " + term);
            }
        }
    }

    /** Checks log matching: entries with the same index and term are identical. */
    void appends(SimReplica replica, LogPosition place, long id) {
        Long other = entries.putIfAbsent(place, id);
        if (other != null && other != id) {
            violated(replica.name + " has record " + id + " at " + place + ", where another one has " + other);
        }
    }

    void applies(SimReplica replica, long index, SimDisk.@Nullable Kept kept) {
        if (kept == null) {
            violated(replica.name + " is to apply entry " + index + ", and has none");
            return;
        }
        if (unlimitedLoss && !committed.containsKey(index) && !replica.leads()) {
            return; // not acknowledged yet: it may be lost together with the only follower that has it
        }
        SimDisk.Kept other = committed.putIfAbsent(index, kept);
        if (other == null) {
            carried |= kept.entry().term().epoch() == members.epoch();
            isDurable(replica, index, kept.entry().term());
            staysCommitted(replica, index, kept.entry().term());
        } else if (other.id() != kept.id()) {
            violated(replica.name + " applies " + kept + " at " + index + ", where " + other + " was committed");
        }
    }

    private void isDurable(SimReplica replica, long index, Term term) {
        boolean held = replica.members.sets().stream()
                .allMatch(set -> set.commits(name -> replicas.get(name).held(index, term)));
        if (!held && !recordsWereLost && replica.members.epoch() == term.epoch()) {
            violated("entry " + index + " of term " + term + " is committed, and too few disks have it");
        }
    }

    /**
     * Checks that the logs on disk allow no replica without the entry to be elected. Waiting for such an election to
     * happen would take too many seeds.
     */
    private void staysCommitted(SimReplica replica, long index, Term term) {
        if (recordsWereLost || replica.members.epoch() != members.epoch()) {
            return; // disks that held the entry may have been emptied
        }
        for (String candidate : members.voters()) {
            SimDisk its = replicas.get(candidate).disk;
            Predicate<String> votes =
                    voter -> its.last().isUpToDateWith(replicas.get(voter).disk.last());
            if (!its.holds(index, term) && members.sets().stream().allMatch(set -> set.elects(votes))) {
                violated("entry " + index + " of term " + term + " is committed, and " + candidate
                        + " could be elected without it");
            }
        }
    }

    /**
     * Whether the host confirms a read itself, bypassing the core. Enabled for a quarter of the seeds only, so that the
     * other seeds keep their schedules.
     */
    boolean hostAsks() {
        return (seed % 8 == 0 || seed % 8 == 5) && random.nextBoolean();
    }

    void mayRead(SimReplica replica, long token, long index) {
        reads++;
        Long floor = readFloors.remove(token);
        if (floor != null && index < floor) {
            violated(replica.name + " may read at " + index + ", but " + floor + " had been committed before");
        }
    }

    void trace(String name, Event event, List<Effect> effects) {
        if (traced && !(event instanceof Event.Tick && effects.isEmpty())) {
            trace.add("%7d %s %s".formatted(now, name, event));
            effects.forEach(effect -> trace.add("              " + effect));
        }
    }
}
