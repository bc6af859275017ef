package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client that builds a cache from the events of a watch. It reconnects to random machines with its latest token, loses the
 * events in transit, and sometimes stops reading.
 *
 * <p>Each event becomes a read in the history. So does the whole cache at each {@code synced}, which checks the guarantee of a
 * complete round: nothing that was acknowledged before the connection began is missing.
 */
final class SimWatcher {
    private static final long MILLIS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final Outcome.Read ABSENT =
            new Outcome.Read(List.of(), new byte[0], new Outcome.ServingInfo("", ConsistencyLevel.QUORUM, 0, 0));

    private final SimCluster cluster;
    private final String name;
    private final KeyRange range;
    private final Supplier<List<String>> keys;
    private final RandomGenerator random;
    private final Map<String, Outcome.Read> cache = new TreeMap<>();
    private final Map<String, Long> versions = new TreeMap<>();
    private final List<SimOperation> reads = new ArrayList<>();
    private final boolean list;
    private @Nullable Set<String> listed;
    private @Nullable Connection connection;
    private String token = "";

    /** Writes that begin after this time must reach the cache. */
    private long coveredFromNanos = NEVER;

    private boolean faulty = true;
    private boolean closed;

    SimWatcher(SimCluster cluster, String name, KeyRange range, boolean list, Supplier<List<String>> keys) {
        this.cluster = cluster;
        this.name = name;
        this.range = range;
        this.list = list;
        this.keys = keys;
        this.random = cluster.world.newRandom(name);
    }

    List<SimOperation> reads() {
        return reads;
    }

    boolean isSynced() {
        return connection != null && connection.synced;
    }

    void stopFaults() {
        faulty = false;
    }

    void close() {
        closed = true;
        if (connection != null) {
            connection.subscription.cancel();
        }
        connection = null;
    }

    // --- connections

    void connect() {
        if (closed) {
            return;
        }
        SimMachine machine = cluster.anyMachine();
        NodeCore core = machine.core();
        if (core == null) {
            cluster.world.at(20 * MILLIS, this::connect);
            return;
        }
        cluster.trace.log(name, () -> "connects to " + machine.name + (token.isEmpty() ? "" : " with a token"));
        Connection opened = new Connection(machine, core);
        connection = opened;
        opened.subscription = core.clients().watch(new KeyWatcher.Query(range, list, token), opened);
        disturb(opened);
    }

    private void disturb(Connection current) {
        cluster.world.at(random.nextInt(100) * MILLIS, () -> {
            if (connection != current) {
                return;
            }
            if (current.machine.core() != current.core) {
                reconnectAfter(0);
            } else if (faulty && random.nextInt(current.synced ? 12 : 40) == 0) {
                reconnectAfter(random.nextInt(8) == 0 ? random.nextInt(5_000) : random.nextInt(300));
            } else {
                current.setReady(!faulty || random.nextInt(current.ready ? 15 : 4) > (current.ready ? 0 : 2));
                disturb(current);
            }
        });
    }

    private void reconnectAfter(int millis) {
        Objects.requireNonNull(connection).subscription.cancel();
        connection = null;
        cluster.world.at(millis * MILLIS, this::connect);
    }

    private final class Connection implements KeyWatcher.Sink {
        final SimMachine machine;
        final NodeCore core;
        final long openedNanos = cluster.world.nanos();
        final boolean resumed = !token.isEmpty();

        /** By key, when the previous event was sent. The next read starts later. */
        final Map<String, Long> lastEventNanos = new TreeMap<>();

        private final ArrayDeque<Runnable> inTransit = new ArrayDeque<>();
        KeyWatcher.Subscription subscription = KeyWatcher.Subscription.ENDED;
        boolean ready = true;
        boolean synced;

        Connection(SimMachine machine, NodeCore core) {
            this.machine = machine;
            this.core = core;
        }

        void setReady(boolean now) {
            boolean resumes = now && !ready;
            ready = now;
            if (resumes) {
                subscription.resume();
            }
        }

        @Override
        public boolean isReady() {
            cluster.reachedIf(!ready, Mark.WATCH_PAUSED);
            return ready;
        }

        @Override
        public void accept(WatchEvent event) {
            long sent = cluster.world.nanos();
            send(() -> onEvent(this, event, sent));
        }

        @Override
        public void fail(Outcome.NotApplied error) {
            send(() -> onError(error));
        }

        private void send(Runnable arrival) {
            inTransit.add(arrival);
            cluster.world.at(random.nextInt(3) * MILLIS, () -> {
                Runnable next = inTransit.remove();
                if (connection == this) {
                    next.run();
                }
            });
        }
    }

    // --- events

    private void onError(Outcome.NotApplied error) {
        cluster.trace.log(name, () -> "fails: " + error.reason() + " " + error.message());
        cluster.reachedIf(error.reason() == Reason.NOT_ENOUGH_REPLICAS, Mark.WATCH_STALLED);
        if (error.reason() == Reason.HISTORY_GONE && !list) {
            cluster.reached(Mark.WATCH_HISTORY_GONE);
            token = "";
            coveredFromNanos = NEVER;
            cache.clear();
        } else if (!error.retryable()) {
            cluster.reportViolation(name + " failed permanently: " + error);
        }
        reconnectAfter(20);
    }

    private void onEvent(Connection from, WatchEvent event, long sentNanos) {
        switch (event) {
            case WatchEvent.Put(Key key, Outcome.Read read) ->
                onState(from, key, read.siblings().getFirst().version(), read, sentNanos);
            case WatchEvent.Delete(Key key, long version) -> {
                cluster.reachedIf(
                        version != 0
                                && versions.getOrDefault(key.toString(), 0L) == version
                                && cache.containsKey(key.toString()),
                        Mark.WATCH_SAW_EXPIRY);
                onState(from, key, version, ABSENT, sentNanos);
            }
            case WatchEvent.Reset(String next) -> {
                cluster.trace.log(name, () -> "reset");
                cluster.reachedIf(coveredFromNanos != NEVER, Mark.WATCH_LISTED_AGAIN);
                listed = new TreeSet<>();
                coveredFromNanos = NEVER;
                from.synced = false;
                token = next;
            }
            case WatchEvent.Synced(String next) -> {
                token = next;
                onSynced(from);
            }
            case WatchEvent.Progress(String next) -> token = next;
        }
    }

    private void onState(Connection from, Key key, long version, Outcome.Read state, long sentNanos) {
        String text = key.toString();
        SimOperation read = asRead(text, state, from.lastEventNanos.getOrDefault(text, from.openedNanos));
        from.lastEventNanos.put(text, sentNanos);
        cluster.trace.log(name, () -> "event " + read.describe() + ", version " + Long.toHexString(version));
        if (!range.contains(key)) {
            cluster.reportViolation(name + " received " + key + ", which it does not watch");
        }
        if (version != 0 && version < versions.getOrDefault(text, 0L)) {
            cluster.reportViolation(name + ": the version of " + key + " decreased from "
                    + Long.toHexString(versions.get(text)) + " to " + Long.toHexString(version));
        }
        versions.merge(text, version, Math::max);
        reads.add(read);
        if (state.siblings().isEmpty()) {
            cache.remove(text);
        } else {
            cache.put(text, state);
        }
        if (listed != null) {
            listed.add(text);
        }
    }

    private void onSynced(Connection from) {
        cluster.trace.log(name, () -> "synced with " + cache.keySet());
        cluster.reachedIf(from.resumed && listed == null && coveredFromNanos != NEVER, Mark.WATCH_RESUMED);
        from.synced = true;
        if (listed != null) {
            cache.keySet().retainAll(listed);
            listed = null;
            coveredFromNanos = 0;
        }
        coveredFromNanos = Math.min(coveredFromNanos, cluster.world.nanos());
        if (list) {
            for (String key : keys.get()) {
                if (range.contains(Key.of(key)) && KeyKind.of(key).isLinearizable()) {
                    SimOperation read = asRead(key, cache.getOrDefault(key, ABSENT), from.openedNanos);
                    cluster.trace.log(name, () -> "cached " + read.describe());
                    reads.add(read);
                }
            }
        }
    }

    private SimOperation asRead(String key, Outcome.Read state, long invoked) {
        long id = 1_000_000L * (1 + name.charAt(name.length() - 1) - '0') + reads.size();
        SimOperation.Request request =
                new SimOperation.Request(key, Action.get(), ConsistencyLevel.QUORUM, new byte[0], 0);
        SimOperation read = new SimOperation(id, name + "/" + reads.size(), request, invoked);
        read.completed = Math.max(invoked, cluster.world.nanos());
        read.outcome = state;
        return read;
    }

    /** Describes how the cache differs from a read of the store, as far as the watch has to cover that key. */
    Optional<String> differenceFrom(SimOperation stored, List<SimOperation> operations) {
        boolean covered = list
                || operations.stream()
                        .anyMatch(write -> write.key.equals(stored.key)
                                && write.acknowledged()
                                && write.isRegister()
                                && write.invoked > coveredFromNanos);
        SimOperation cached = asRead(stored.key, cache.getOrDefault(stored.key, ABSENT), 0);
        // A policy change can expose or hide older siblings without a write.
        boolean equal = cluster.plan.policy() == Policy.CHANGING
                ? Objects.equals(cached.register(), stored.register())
                : Set.copyOf(cached.elements()).equals(Set.copyOf(stored.elements()));
        return equal || !covered || !range.contains(Key.of(stored.key))
                ? Optional.empty()
                : Optional.of(name + " has " + cached.elements() + " for " + stored.key + ", but " + stored.describe());
    }
}
