package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Checks that service has returned after the faults: every key is readable and writable at every level, within {@link #BOUND_SECONDS}.
 *
 * <p>It runs when the clients' history is complete, and its operations are not part of that history. Each operation is retried on the node
 * that was drawn for it, so healthy nodes cannot hide one that does not serve.
 */
final class ServiceCheck {
    /** Virtual time for all keys and levels together. */
    static final long BOUND_SECONDS = 30;

    /** Weakest first, because a write at strong promotes the key, and its Raft group then serves every level. */
    private static final List<ConsistencyLevel> LEVELS = List.of(ConsistencyLevel.values());

    private static final long MILLIS = 1_000_000;
    private static final long DEADLINE_MILLIS = 600;
    private static final long RETRY_MILLIS = 100;
    private static final byte[] NO_CONTEXT = {};

    private final SimCluster cluster;
    private final List<SimMachine> serving;
    private final Ring ring;
    private final RandomGenerator random;

    /** For each key that is not done: its current operation and the last response. */
    private final Map<String, String> unfinished = new TreeMap<>();

    /** @param serving the members that are up; all of them use the given ring */
    ServiceCheck(SimCluster cluster, List<SimMachine> serving, Ring ring) {
        this.cluster = cluster;
        this.serving = List.copyOf(serving);
        this.ring = ring;
        this.random = cluster.world.newRandom("service check " + cluster.world.nanos());
    }

    /** Reads and writes the given keys, and one new key of each partition, at every level. */
    void readAndWrite(Collection<String> used) {
        run("every key is readable and writable at every level", () -> {
            used.forEach(key -> new Probe(key, false).readThenWrite(0));
            keysOfEachPartition(ring, "fresh-").forEach(key -> new Probe(key, true).readThenWrite(0));
        });
    }

    /** Reads each key at every level and deletes it. The levels of the deletes rotate, so that each level deletes live values. */
    void readAndDelete(List<String> keys) {
        run("every key is readable and deletable at every level", () -> {
            for (int i = 0; i < keys.size(); i++) {
                new Probe(keys.get(i), false).readThenDelete(i, LEVELS.size());
            }
        });
    }

    /** Deletes the keys on all replicas. */
    void delete(List<String> keys) {
        run("keys are deleted", () -> keys.forEach(key -> new Probe(key, false).delete()));
    }

    /** Requires that no replica returns a value for any of the keys. */
    void requireAbsent(List<String> keys) {
        run("deleted keys stay deleted", () -> keys.forEach(key -> new Probe(key, false).requireAbsent(0)));
    }

    static List<String> keysOfEachPartition(Ring ring, String prefix) {
        Map<Integer, String> keys = new TreeMap<>();
        for (int i = 0; keys.size() < ring.partitions(); i++) {
            keys.putIfAbsent(ring.partitionOf((prefix + i).getBytes(StandardCharsets.UTF_8)), prefix + i);
        }
        return new ArrayList<>(keys.values());
    }

    private boolean lastWriterWins() {
        return ring.defaults().getConflictResolution().equals("LastWriterWins");
    }

    /**
     * A node creates its first Raft group only when it has learned that every member supports Raft. Without ring changes a member with a lost
     * disk is never replaced, so a node that has restarted since may never learn that.
     */
    static boolean waitsForMissingMember(List<SimMachine> serving, Ring ring, Outcome outcome) {
        return serving.size() < ring.members().size()
                && outcome instanceof Outcome.NotApplied refused
                && refused.reason() == Reason.NOT_ENOUGH_REPLICAS
                && refused.message().contains("known to support Raft");
    }

    private void run(String what, Runnable start) {
        if (cluster.violation().isPresent()) {
            return;
        }
        cluster.withoutMarks(() -> {
            start.run();
            cluster.await(
                    what,
                    BOUND_SECONDS,
                    unfinished::isEmpty,
                    () -> unfinished.size() + " key(s) are left, first "
                            + unfinished.entrySet().iterator().next());
        });
    }

    /** The operations on one key, one at a time. */
    private final class Probe {
        private final String name;
        private final Key key;
        private final int partition;
        private final List<SimMachine> replicas;

        /** No client wrote the key, so no earlier write with a later timestamp can still arrive. */
        private final boolean fresh;

        /** The version that linearizable reads must return at least. */
        private long written;

        Probe(String name, boolean fresh) {
            this.name = name;
            this.key = Key.of(name);
            this.fresh = fresh;
            this.partition = ring.partitionOf(key.bytes());
            this.replicas = ring.replicas(partition).stream()
                    .map(member -> cluster.machine(member.getName()))
                    .filter(serving::contains)
                    .toList();
            unfinished.put(name, "not started");
        }

        void readThenWrite(int index) {
            if (index == LEVELS.size()) {
                ConsistencyLevel last =
                        expected(ConsistencyLevel.STRONG, false) ? ConsistencyLevel.STRONG : ConsistencyLevel.QUORUM;
                read(last, _ -> unfinished.remove(name));
                return;
            }
            ConsistencyLevel level = LEVELS.get(index);
            byte[] value = ("at-" + level).getBytes(StandardCharsets.UTF_8);
            read(level, seen -> {
                // A key may be at its sibling limit, so the put replaces the siblings that were read.
                byte[] context = lastWriterWins() ? NO_CONTEXT : seen;
                if (!expected(level, true)) {
                    readThenWrite(index + 1);
                    return;
                }
                send("put", level, nodeFor(level), request -> new Command.Put(key, value, context, 0, request), put -> {
                    if (put instanceof Outcome.Applied applied) {
                        boolean binds = level == ConsistencyLevel.STRONG || (fresh && level.isRegister());
                        written = binds ? applied.version() : written;
                        readThenWrite(index + 1);
                    } else {
                        readThenWrite(index);
                    }
                });
            });
        }

        void readThenDelete(int index, int left) {
            if (left == 0) {
                unfinished.remove(name);
                return;
            }
            ConsistencyLevel level = LEVELS.get(index % LEVELS.size());
            read(level, _ -> delete(level, () -> readThenDelete(index + 1, left - 1)));
        }

        void delete() {
            delete(ConsistencyLevel.ALL, () -> unfinished.remove(name));
        }

        private void delete(ConsistencyLevel level, Runnable then) {
            send("delete", level, nodeFor(level), r -> new Command.Delete(key, NO_CONTEXT, r), _ -> then.run());
        }

        /** Reads at level local on each replica in turn, and then at strong. */
        void requireAbsent(int replica) {
            boolean last = replica == replicas.size();
            ConsistencyLevel level = last ? ConsistencyLevel.STRONG : ConsistencyLevel.LOCAL;
            SimMachine node = last ? nodeFor(level) : replicas.get(replica);
            send("get", level, node, request -> new Command.Get(key, request), outcome -> {
                if (((Outcome.Read) outcome).siblings().stream().anyMatch(sibling -> !sibling.deleted())) {
                    cluster.reportViolation(
                            "key " + name + " was deleted, but " + node.name + " returns a value at " + level);
                } else if (last) {
                    unfinished.remove(name);
                } else {
                    requireAbsent(replica + 1);
                }
            });
        }

        private void read(ConsistencyLevel level, Consumer<byte[]> then) {
            if (!expected(level, false)) {
                then.accept(NO_CONTEXT);
                return;
            }
            send("get", level, nodeFor(level), request -> new Command.Get(key, request), outcome -> {
                Outcome.Read read = (Outcome.Read) outcome;
                long found = read.siblings().isEmpty()
                        ? 0
                        : read.siblings().getFirst().version();
                if (found < written) {
                    cluster.reportViolation(
                            "key " + name + ": a read at " + level + " returns version " + Long.toHexString(found)
                                    + " after version " + Long.toHexString(written) + " was acknowledged");
                }
                then.accept(read.contextToken());
            });
        }

        /**
         * The exceptions to the check, besides {@link #waitsForMissingMember}. Without ring changes a member with a lost disk is never replaced, so its partitions cannot
         * serve level all, nor eventual if that quorum needs every replica. Strong needs the policy LastWriterWins and a key that the cluster does not import. A secondary accepts writes only of multi-writer keys. */
        private boolean expected(ConsistencyLevel level, boolean write) {
            if (write && ring.link().isSecondary() && !ring.link().isMultiWriter(key.bytes())) {
                return false;
            }
            return switch (level) {
                case LOCAL, ONE, QUORUM -> true;
                case EVENTUAL -> replicas.size() >= (write ? ring.write(partition) : ring.read(partition));
                case ALL -> replicas.size() == ring.replicas(partition).size();
                case STRONG -> lastWriterWins() && !ring.link().imports(key.bytes());
            };
        }

        private SimMachine nodeFor(ConsistencyLevel level) {
            List<SimMachine> nodes = level == ConsistencyLevel.LOCAL ? replicas : serving;
            return nodes.get(random.nextInt(nodes.size()));
        }

        /** Retries until the command succeeds, or until a put needs a newer context. Follows a redirect to the single leader. */
        private void send(
                String verb,
                ConsistencyLevel level,
                SimMachine node,
                Function<RequestContext, Command> command,
                Consumer<Outcome> then) {
            boolean[] ended = new boolean[1];
            Consumer<Outcome> end = outcome -> {
                if (ended[0]) {
                    return;
                }
                ended[0] = true;
                String asked = verb + " at " + level + " on " + node.name + ", partition " + partition;
                if (outcome instanceof Outcome.Read || outcome instanceof Outcome.Applied) {
                    cluster.trace.log("service", () -> name + ": " + asked + " succeeds");
                    then.accept(outcome);
                    return;
                }
                cluster.trace.log("service", () -> name + ": " + asked + ": " + outcome);
                unfinished.put(name, asked + ": " + outcome);
                if (level == ConsistencyLevel.STRONG && waitsForMissingMember(serving, ring, outcome)) {
                    unfinished.remove(name);
                } else if (outcome instanceof Outcome.NotApplied refused
                        && refused.reason() == Reason.TOO_MANY_SIBLINGS) {
                    cluster.world.at(RETRY_MILLIS * MILLIS, () -> then.accept(outcome));
                } else if (outcome instanceof Outcome.NotApplied refused && refused.leader() != null) {
                    SimMachine leader = cluster.machine(refused.leader().name());
                    cluster.world.at(MILLIS, () -> send(verb, level, leader, command, then));
                } else {
                    cluster.world.at(RETRY_MILLIS * MILLIS, () -> send(verb, level, node, command, then));
                }
            };
            node.submit(command.apply(RequestContexts.of(level, node.clock.nanos() + DEADLINE_MILLIS * MILLIS)), end);
            cluster.world.at(
                    2 * DEADLINE_MILLIS * MILLIS,
                    () -> end.accept(new Outcome.Unknown(Reason.PEER_LOST, "no response")));
        }
    }
}
