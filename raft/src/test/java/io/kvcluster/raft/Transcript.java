package io.kvcluster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a script of commands (lines that begin with {@code >}) and prints the replicas' effects below each command. The
 * files in {@code transcripts} are such scripts with their output, and serve as a walkthrough of the protocol.
 */
final class Transcript {
    private record Envelope(String from, String to, Message message) {}

    /** Election timeouts are fixed, so that transcripts do not depend on randomness. */
    static final RaftConfig CONFIG = new RaftConfig(10, 2, 0, 3, 100, 400, 4, 1_000, 8, 8, 100);

    private final List<String> lines = new ArrayList<>();
    private final Map<String, Raft> replicas = new TreeMap<>();
    private final Map<String, SimDisk> disks = new TreeMap<>();
    private final Map<String, ArrayDeque<Effect.Persist>> writes = new TreeMap<>();
    private final ArrayDeque<Envelope> inFlight = new ArrayDeque<>();
    private RaftMembers members = new RaftMembers(1, VoterSet.of("a", "b", "c"));

    private Transcript() {}

    /** @param script commands and comments; existing output lines are ignored */
    static List<String> run(List<String> script) {
        Transcript transcript = new Transcript();
        for (String line : script) {
            if (line.startsWith(">")) {
                transcript.lines.add(line);
                transcript.command(line.substring(1).trim().split(" "));
            } else if (line.startsWith("#") || line.isBlank()) {
                transcript.lines.add(line);
            }
        }
        return transcript.lines;
    }

    private void command(String... words) {
        switch (words[0]) {
            case "replicas" -> begin(VoterSet.of(rest(words, 1)));
            case "deliver" -> deliver(words.length == 1 ? List.copyOf(replicas.keySet()) : List.of(rest(words, 1)));
            case "lose" -> lose(List.of(rest(words, 1)));
            case "lose-to" -> inFlight.removeIf(letter -> letter.to().equals(words[1]));
            case "lose-appends" -> inFlight.removeIf(letter -> letter.message() instanceof Message.Append);
            case "settle" -> settle();
            default -> replicaCommand(words[0], words[1], rest(words, 2));
        }
    }

    private static String[] rest(String[] words, int from) {
        return Arrays.copyOfRange(words, from, words.length);
    }

    private void begin(VoterSet voters) {
        members = new RaftMembers(1, voters);
        for (String name : voters.voters()) {
            disks.put(name, new SimDisk());
            start(name);
        }
    }

    private void start(String name) {
        writes.put(name, new ArrayDeque<>());
        replicas.put(
                name,
                new Raft(name, CONFIG, new Random(1), members, disks.get(name).stored()));
    }

    private void replicaCommand(String name, String verb, String... words) {
        switch (verb) {
            case "ticks" -> {
                for (int i = Integer.parseInt(words[0]); i > 0; i--) {
                    step(name, new Event.Tick());
                }
            }
            case "congested" -> step(name, new Event.Congestion(Integer.parseInt(words[0])));
            case "writes" -> write(name);
            case "proposes" ->
                step(
                        name,
                        new Event.Propose(
                                Arrays.stream(words).map(Integer::valueOf).toList()));
            case "reads" -> step(name, new Event.Read(Long.parseLong(words[0])));
            case "needs-a-leader" -> step(name, new Event.Campaign());
            case "hears-nothing-of" -> step(name, new Event.ConfirmFailed(words[0]));
            case "hands-over-to" -> step(name, new Event.TransferLeadership(words[0]));
            case "loses-link-to" -> step(name, new Event.LinkLost(words[0]));
            case "crashes" -> {
                replicas.remove(name);
                inFlight.removeIf(letter -> letter.to().equals(name));
            }
            case "loses-its-disk" -> {
                replicas.remove(name);
                disks.get(name).loseRecords(members.epoch());
            }
            case "starts" -> start(name);
            default -> throw new IllegalArgumentException(verb);
        }
    }

    private void step(String name, Event event) {
        Raft raft = replicas.get(name);
        if (raft != null) {
            raft.step(event).forEach(effect -> execute(name, effect));
        }
    }

    private void execute(String name, Effect effect) {
        switch (effect) {
            case Effect.Persist persist -> {
                writes.get(name).add(persist);
                print(name, "writes " + text(persist));
            }
            case Effect.Send(String to, Message message) -> {
                inFlight.add(new Envelope(name, to, message));
                print(name, "-> " + to + " " + text(message));
            }
            case Effect.Commit(long upTo) -> print(name, "applies up to " + upTo);
            case Effect.Readable(long index, List<Long> tokens) ->
                print(name, "lets " + tokens + " read what is applied up to " + index);
            case Effect.ReadsFailed(List<Long> tokens) -> print(name, "cannot confirm " + tokens);
            case Effect.Refused(Effect.Refused.Cause why) -> print(name, "refuses: " + why);
            case Effect.StartStateTransfer(String from, LogPosition upTo, boolean _) -> {
                print(name, "needs the records of " + from + " up to " + upTo);
                step(name, new Event.StateTransferred(upTo));
            }
            case Effect.LeaderChanged(String leader, Term term) ->
                print(
                        name,
                        leader == null ? "knows no leader in term " + term : "follows " + leader + " in term " + term);
        }
    }

    private void print(String name, String what) {
        lines.add("  " + name + " " + what);
    }

    private static String text(Effect.Persist write) {
        return "#" + write.number() + " term " + write.term()
                + (write.vote() == null ? "" : ", vote for " + write.vote())
                + (write.replica().complete() ? "" : ", not whole")
                + (write.truncateFrom() == 0 ? "" : ", cut from " + write.truncateFrom())
                + (write.entries().isEmpty() ? "" : ", entries from " + write.first() + ": " + text(write.entries()));
    }

    private static String text(List<Entry> entries) {
        return entries.stream().map(Entry::toString).collect(Collectors.joining(" "));
    }

    private static String text(Message message) {
        return switch (message) {
            case Message.PreVote(Term term, LogPosition last) ->
                "would you vote for me in " + term + "? My log ends at " + last;
            case Message.PreVoteResponse(Term term, boolean granted, Evidence _) ->
                (granted ? "I would in " : "I would not in ") + term;
            case Message.Vote(Term term, LogPosition last) -> "vote for me in " + term + ". My log ends at " + last;
            case Message.VoteResponse(Term term, boolean granted, Evidence _) ->
                (granted ? "my vote in " : "no vote in ") + term;
            case Message.Append append ->
                "after " + append.previous()
                        + (append.entries().isEmpty() ? " nothing" : ": " + text(append.entries())) + "; committed "
                        + append.commit() + (append.round() == 0 ? "" : ", round " + append.round())
                        + (append.restoredGeneration() == 0 ? "" : ", you are whole again");
            case Message.Appended appended ->
                "I have up to " + appended.match()
                        + (appended.round() == 0 ? "" : ", round " + appended.round())
                        + (appended.replica().complete() ? "" : ", not whole");
            case Message.Rejected rejected ->
                "I lack " + rejected.previousIndex() + "; "
                        + (rejected.conflict().equals(LogPosition.START)
                                ? "my log ends at " + rejected.last()
                                : "there I have a term that begins at " + rejected.conflict())
                        + (rejected.replica().complete() ? "" : ", not whole");
            case Message.ConfirmLeader(Term term, long round, long _) ->
                "do you still follow me in " + term + "? That is round " + round;
            case Message.StateTransfer copy -> "take my records up to " + copy.upTo();
            case Message.TimeoutNow _ -> "take over";
            case Message.StaleTerm(Term term) -> "this is term " + term;
        };
    }

    private void write(String name) {
        ArrayDeque<Effect.Persist> waiting = writes.get(name);
        while (!waiting.isEmpty()) {
            Effect.Persist write = waiting.remove();
            disks.get(name).write(write, write.entries().stream().map(_ -> 0L).toList(), 0);
            step(name, new Event.Persisted(write.number()));
        }
    }

    /** Delivers the messages in flight between these replicas. Their responses remain in flight. */
    private void deliver(List<String> between) {
        for (int i = inFlight.size(); i > 0; i--) {
            Envelope letter = inFlight.remove();
            if (between.contains(letter.from()) && between.contains(letter.to())) {
                step(letter.to(), new Event.Received(letter.from(), letter.message()));
            } else {
                inFlight.add(letter);
            }
        }
    }

    /** Drops the messages in flight to or from these replicas, or all messages if the list is empty. */
    private void lose(List<String> names) {
        inFlight.removeIf(letter -> names.isEmpty() || names.contains(letter.to()) || names.contains(letter.from()));
    }

    /** Delivers all messages and completes all writes, then prints only the final state of each replica. */
    private void settle() {
        int told = lines.size();
        for (int i = 0; i < 50; i++) {
            List.copyOf(replicas.keySet()).forEach(this::write);
            deliver(List.copyOf(replicas.keySet()));
        }
        lines.subList(told, lines.size()).clear();
        replicas.forEach((name, raft) -> print(
                name,
                "term " + raft.term() + ", leader " + raft.leader() + ", log up to " + raft.last() + ", committed "
                        + raft.commitIndex()));
    }
}
