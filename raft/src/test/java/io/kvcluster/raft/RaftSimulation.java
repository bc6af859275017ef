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

    private static final long MAX_TASKS = 300_000;

    private record Task(long at, long number, Runnable run) {}

    /** Limits are small, so that state transfers are frequent. */
    private static final RaftConfig NORMAL_CONFIG = new RaftConfig(10, 2, 2, 3, 300, 900, 4, 2_000, 40, 12, 40);
    /** Replicas often start elections simultaneously, and each append carries one entry. */
    private static final RaftConfig FREQUENT_ELECTIONS_CONFIG =
            new RaftConfig(4, 0, 2, 3, 1, 900, 8, 2_000, 40, 12, 10);

    final Random random;
    final RaftConfig config;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(java.util.Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
    /** Percentage of messages that are delayed by up to ten election timeouts. */
    private final int delayedPercent;

    private long now;
    private long tasksMade;
    private long tasksRun;
    private long ids;
    private long tokens;
    private boolean faultsStopped;
    private final List<String> trace = new ArrayList<>();
    private final boolean traced;

    private final Map<String, SimReplica> replicas = new TreeMap<>();
    private final Set<String> cut = new HashSet<>();
    private RaftMembers members;
    /** Whether a leader has committed an entry in the current epoch, which allows the next membership change. */
    private boolean committedInCurrentEpoch;

    private boolean recordsWereLost;
    /** Any replica may lose data at any time, whatever the quorums are. */
    private boolean unlimitedLoss;

    private boolean recovered;

    private final Map<Term, String> leaders = new HashMap<>();
    private final Map<LogPosition, Long> entries = new HashMap<>();
    private final TreeMap<Long, SimDisk.DiskEntry> committed = new TreeMap<>();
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
        this.config = random.nextInt(3) == 0 ? FREQUENT_ELECTIONS_CONFIG : NORMAL_CONFIG;
        this.delayedPercent = random.nextInt(2) == 0 ? 1 : 6;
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
        scheduleClientRequest();
        scheduleFault();
        runFor(FAULTS_MILLIS);
        faultsStopped = true;
        cut.clear();
        replicas.values().forEach(SimReplica::resume);
        replicas.values().forEach(SimReplica::boot);
        replicas.values().forEach(replica -> replica.adopt(members));
        runFor(10 * ELECTION_MILLIS + 6_000); // long enough for all delayed messages to arrive
        if (violation == null && unlimitedLoss && isBlockedByLoss()) {
            forceRecovery();
        }
        if (violation == null) {
            checkProgress();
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

    private void checkProgress() {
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
            reportViolation("no progress: " + before + " were committed, and now "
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
            if (++tasksRun > MAX_TASKS) {
                reportViolation("a storm of messages");
            }
            task.run().run();
        }
        now = until;
    }

    // --- clients and faults

    long newId() {
        return ++ids;
    }

    private SimReplica randomReplica() {
        List<SimReplica> all = List.copyOf(replicas.values());
        return all.get(random.nextInt(all.size()));
    }

    private void scheduleClientRequest() {
        after(random.nextInt(30), () -> {
            if (!faultsStopped) {
                SimReplica replica = randomReplica();
                if (random.nextInt(3) > 0) {
                    replica.propose(1 + random.nextInt(4));
                } else {
                    readFloors.put(++tokens, committed.isEmpty() ? 0 : committed.lastKey());
                    replica.read(tokens);
                }
                scheduleClientRequest();
            }
        });
    }

    private void scheduleFault() {
        after(random.nextInt(config == FREQUENT_ELECTIONS_CONFIG ? 150 : 600), () -> {
            if (!faultsStopped) {
                injectFault(randomReplica());
                scheduleFault();
            }
        });
    }

    private void injectFault(SimReplica replica) {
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
                String to = randomReplica().name;
                boolean both = random.nextBoolean();
                cut(from, to, millis);
                if (both) {
                    cut(to, from, millis);
                }
            }
            case 12, 13, 14 -> isolate(replica, millis);
            case 8 -> replica.handle(new Event.TransferLeadership(randomReplica().name));
            case 9 ->
                replica.handle(new Event.Compact(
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
            replicas.get(from).handle(new Event.LinkLost(to));
            replicas.get(to).handle(new Event.LinkLost(from));
            after(millis, () -> cut.remove(from + ">" + to));
        }
    }

    /** Isolates the replica, sometimes together with a second one. Clients keep sending requests to them. */
    private void isolate(SimReplica replica, int millis) {
        Set<String> there = new HashSet<>(Set.of(replica.name));
        if (random.nextBoolean()) {
            there.add(randomReplica().name);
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
        if (!committedInCurrentEpoch) {
            return;
        }
        long epoch = members.epoch() + 1;
        VoterSet present = members.sets().getLast();
        if (members.sets().size() == 2) {
            members = new RaftMembers(epoch, present);
        } else if (!members.learners().isEmpty()) {
            members = new RaftMembers(epoch, List.of(present, targetVoters(present)), Set.of());
        } else {
            Set<String> join = new HashSet<>(targetVoters(present).voters());
            join.removeAll(present.voters());
            members = new RaftMembers(epoch, List.of(present), join);
        }
        committedInCurrentEpoch = false;
        RaftMembers next = members;
        replicas.values().forEach(replica -> after(random.nextInt(1_500), () -> replica.adopt(next)));
    }

    /** Returns the target set: the first voter is replaced by a non-member. */
    private VoterSet targetVoters(VoterSet present) {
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
        return !faultsStopped && random.nextInt(60) == 0 ? random.nextInt(1_500) : 1 + random.nextInt(12);
    }

    boolean mayCrashAfterAVote() {
        return !faultsStopped && random.nextInt(config == FREQUENT_ELECTIONS_CONFIG ? 6 : 50) == 0;
    }

    SimReplica replica(String name) {
        return replicas.get(name);
    }

    void send(SimReplica from, String to, Message message, List<Long> idsOfEntries) {
        if (cut.contains(from.name + ">" + to)) {
            if (random.nextBoolean()) {
                // Resent on a new link.
                after(random.nextInt(5_000), () -> deliver(from.name, to, message, idsOfEntries));
            }
            return;
        }
        int dice = faultsStopped ? 0 : random.nextInt(100);
        long delay =
                dice >= 100 - delayedPercent ? random.nextInt((int) (10 * ELECTION_MILLIS)) : 1 + random.nextInt(8);
        Message sent = dice == 51 ? truncated(message) : message;
        after(delay, () -> deliver(from.name, to, sent, idsOfEntries));
        if (dice == 50) {
            after(random.nextInt((int) (10 * ELECTION_MILLIS)), () -> deliver(from.name, to, message, idsOfEntries));
        }
    }

    /** Truncates an append, because other releases may send the same entries in smaller batches. */
    private Message truncated(Message message) {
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

    private void deliver(String from, String to, Message message, List<Long> idsOfEntries) {
        long first =
                message instanceof Message.Append append ? append.previous().index() + 1 : 0;
        replicas.get(to).step(new Event.Received(from, message), first, idsOfEntries);
    }

    // --- invariants

    void reportViolation(String what) {
        if (violation == null) {
            violation = what;
        }
    }

    void checkSingleLeader(SimReplica replica, @Nullable String leader, Term term) {
        if (replica.name.equals(leader)) {
            String other = leaders.putIfAbsent(term, leader);
            if (other != null && !other.equals(leader)) {
                reportViolation(other + " and " + leader + " lead in term " + term);
            }
        }
    }

    /** Checks log matching: entries with the same index and term are identical. */
    void checkLogMatching(SimReplica replica, LogPosition place, long id) {
        Long other = entries.putIfAbsent(place, id);
        if (other != null && other != id) {
            reportViolation(replica.name + " has record " + id + " at " + place + ", where another one has " + other);
        }
    }

    void checkApplied(SimReplica replica, long index, SimDisk.@Nullable DiskEntry kept) {
        if (kept == null) {
            reportViolation(replica.name + " is to apply entry " + index + ", and has none");
            return;
        }
        if (unlimitedLoss && !committed.containsKey(index) && !replica.leads()) {
            return; // not acknowledged yet: it may be lost together with the only follower that has it
        }
        SimDisk.DiskEntry other = committed.putIfAbsent(index, kept);
        if (other == null) {
            committedInCurrentEpoch |= kept.entry().term().epoch() == members.epoch();
            checkDurable(replica, index, kept.entry().term());
            checkLeaderCompleteness(replica, index, kept.entry().term());
        } else if (other.id() != kept.id()) {
            reportViolation(replica.name + " applies " + kept + " at " + index + ", where " + other + " was committed");
        }
    }

    private void checkDurable(SimReplica replica, long index, Term term) {
        boolean held = replica.members.sets().stream()
                .allMatch(set -> set.commits(name -> replicas.get(name).holdsOrWasRemoved(index, term)));
        if (!held && !recordsWereLost && replica.members.epoch() == term.epoch()) {
            reportViolation("entry " + index + " of term " + term + " is committed, and too few disks have it");
        }
    }

    /**
     * Checks that the logs on disk allow no replica without the entry to be elected. Waiting for such an election to
     * happen would take too many seeds.
     */
    private void checkLeaderCompleteness(SimReplica replica, long index, Term term) {
        if (recordsWereLost || replica.members.epoch() != members.epoch()) {
            return; // disks that held the entry may have been emptied
        }
        for (String candidate : members.voters()) {
            SimDisk its = replicas.get(candidate).disk;
            Predicate<String> votes =
                    voter -> its.last().isUpToDateWith(replicas.get(voter).disk.last());
            if (!its.holds(index, term) && members.sets().stream().allMatch(set -> set.elects(votes))) {
                reportViolation("entry " + index + " of term " + term + " is committed, and " + candidate
                        + " could be elected without it");
            }
        }
    }

    /**
     * Whether the host confirms a read itself, bypassing the core. Enabled for a quarter of the seeds only, so that the
     * other seeds keep their schedules.
     */
    boolean hostConfirmsRead() {
        return (seed % 8 == 0 || seed % 8 == 5) && random.nextBoolean();
    }

    void checkReadIndex(SimReplica replica, long token, long index) {
        reads++;
        Long floor = readFloors.remove(token);
        if (floor != null && index < floor) {
            reportViolation(replica.name + " may read at " + index + ", but " + floor + " had been committed before");
        }
    }

    void trace(String name, Event event, List<Effect> effects) {
        if (traced && !(event instanceof Event.Tick && effects.isEmpty())) {
            trace.add("%7d %s %s".formatted(now, name, event));
            effects.forEach(effect -> trace.add("              " + effect));
        }
    }
}
