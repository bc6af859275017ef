package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.history.Operation;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.ReplicationMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One client operation and its outcome. Large values are padded only on the wire; here they are identified by their
 * names.
 */
final class SimOperation {
    /**
     * The parameters of an operation.
     *
     * @param level null for the ring's default
     * @param ttlMillis the TTL of a put; 0 for none
     * @param ifVersion the expected version of a conditional write; null if unconditional
     */
    record Request(
            String key,
            Action action,
            @Nullable ConsistencyLevel level,
            byte[] context,
            int ttlMillis,
            @Nullable Long ifVersion) {
        Request(String key, Action action, @Nullable ConsistencyLevel level, byte[] context, int ttlMillis) {
            this(key, action, level, context, ttlMillis, null);
        }
    }

    final long id;
    final String client;
    final String key;
    final Action action;
    final @Nullable ConsistencyLevel level;
    final byte[] context;
    final int ttlMillis;
    final @Nullable Long ifVersion;
    final long invoked;
    long completed;

    @Nullable Outcome outcome;

    /** The cluster that received the request. */
    String clusterId = SimOperator.CLUSTER_ID;

    /** Null for the ring's default. */
    @Nullable ReplicationMode replication;

    SimOperation(long id, String client, Request request, long invoked) {
        this.id = id;
        this.client = client;
        this.key = request.key();
        this.action = request.action();
        this.level = request.level();
        this.context = request.context();
        this.ttlMillis = request.ttlMillis();
        this.ifVersion = request.ifVersion();
        this.invoked = invoked;
        this.completed = invoked;
    }

    /** Returns a read with the same timing that found the given value, or found nothing if the value is null. */
    SimOperation asRead(long version, @Nullable String value) {
        Request read = new Request(key, Action.get(), level, context, 0);
        SimOperation seen = new SimOperation(-id, client, read, invoked);
        seen.completed = completed;
        seen.outcome = new Outcome.Read(
                value == null
                        ? List.of()
                        : List.of(new Outcome.Version(version, value.getBytes(StandardCharsets.UTF_8), false)),
                context,
                new Outcome.ServingInfo("", ConsistencyLevel.STRONG, 0, 0));
        return seen;
    }

    /** The same request without its outcome. */
    SimOperation withoutOutcome() {
        return new SimOperation(id, client, new Request(key, action, level, context, ttlMillis, ifVersion), invoked);
    }

    /** The same operation and outcome, completed no earlier than the given time. */
    SimOperation completedNotBefore(long nanos) {
        SimOperation later = withoutOutcome();
        later.outcome = outcome;
        later.clusterId = clusterId;
        later.replication = replication;
        later.completed = Math.max(completed, nanos);
        return later;
    }

    boolean isSynchronous() {
        return replication == ReplicationMode.SYNC;
    }

    boolean isWrite() {
        return !(action instanceof Action.Get);
    }

    boolean isDelete() {
        return action instanceof Action.Delete;
    }

    boolean acknowledged() {
        return outcome instanceof Outcome.Applied;
    }

    boolean isSuccessfulRead() {
        return outcome instanceof Outcome.Read;
    }

    /** Whether this is a write that was or may have been applied. */
    boolean mayHaveHappened() {
        return isWrite() && !(outcome instanceof Outcome.NotApplied);
    }

    /** Whether this operation completed before the other began. */
    boolean precedes(SimOperation other) {
        return completed < other.invoked;
    }

    /** Returns the version of an acknowledged write, and otherwise 0. */
    long version() {
        return outcome instanceof Outcome.Applied applied ? applied.version() : 0;
    }

    /** Returns the level that served the operation, or null if unknown. */
    @Nullable ConsistencyLevel servedAt() {
        return switch (outcome) {
            case Outcome.Applied applied -> applied.servedBy().level();
            case Outcome.Read read -> read.servedBy().level();
            case null, default -> null;
        };
    }

    /** Returns the coordinator's name, or an empty string if unknown. */
    String servedBy() {
        return switch (outcome) {
            case Outcome.Applied applied -> applied.servedBy().node();
            case Outcome.Read read -> read.servedBy().node();
            case null, default -> "";
        };
    }

    /** Whether the level uses overlapping read and write quorums. The ring's default level always does. */
    boolean usesOverlappingQuorums() {
        return switch (level) {
            case null -> true;
            case EVENTUAL, QUORUM, ALL, STRONG -> true;
            case LOCAL, ONE -> false;
        };
    }

    /** Whether the level is linearizable. */
    boolean isRegister() {
        return level == ConsistencyLevel.QUORUM || level == ConsistencyLevel.ALL || level == ConsistencyLevel.STRONG;
    }

    private List<Outcome.Version> siblings() {
        return outcome instanceof Outcome.Read read ? read.siblings() : List.of();
    }

    /** Returns the live values that a read found. */
    List<Outcome.Version> found() {
        return siblings().stream().filter(version -> !version.deleted()).toList();
    }

    /** Returns the names of the live values that a read found. */
    List<String> names() {
        return found().stream().map(SimOperation::name).toList();
    }

    /**
     * Like {@link #names}, but for a set returns the elements of all siblings, whether or not the resolver has merged
     * them.
     */
    List<String> elements() {
        return KeyKind.of(key) == KeyKind.SET
                ? names().stream()
                        .flatMap(name -> UnionResolver.names(name).stream())
                        .distinct()
                        .toList()
                : names();
    }

    /** Returns the live values that a read found, by version. Empty for a set, whose values the resolver rewrites. */
    Map<Long, String> valuesByVersion() {
        return KeyKind.of(key) == KeyKind.SET
                ? Map.of()
                : found().stream().collect(Collectors.toMap(Outcome.Version::version, SimOperation::name));
    }

    /** Returns the value of the newest version, or null if that is a tombstone or the key is absent. */
    @Nullable String register() {
        return siblings().isEmpty() || siblings().getFirst().deleted()
                ? null
                : name(siblings().getFirst());
    }

    /** Returns the newest version that a read found, including tombstones, or 0 if there is none. */
    long newestVersion() {
        return siblings().isEmpty() ? 0 : siblings().getFirst().version();
    }

    String value() {
        return action instanceof Action.Put put ? put.value() : "";
    }

    private static String name(Outcome.Version version) {
        String text = new String(version.value(), StandardCharsets.UTF_8);
        int end = text.indexOf(' ');
        return end < 0 ? text : text.substring(0, end);
    }

    Operation forHistory() {
        return new Operation(id, client, key, action, outcomeForHistory(), invoked, completed);
    }

    private io.kvcluster.history.Outcome outcomeForHistory() {
        return switch (outcome) {
            case null -> io.kvcluster.history.Outcome.unknown("never answered");
            case Outcome.Applied _, Outcome.Committed _ -> io.kvcluster.history.Outcome.applied();
            case Outcome.Read _ -> {
                String register = register();
                yield register == null
                        ? io.kvcluster.history.Outcome.absent()
                        : io.kvcluster.history.Outcome.found(register);
            }
            case Outcome.NotApplied refused ->
                io.kvcluster.history.Outcome.notApplied(refused.reason().name());
            case Outcome.Unknown unknown ->
                io.kvcluster.history.Outcome.unknown(unknown.reason().name());
        };
    }

    String describeRequest() {
        String what = switch (action) {
            case Action.Get _ -> "get";
            case Action.Put put -> "put " + put.value();
            case Action.Delete _ -> "delete";
        };
        return "#" + id + " " + what + " " + key + " at "
                + (level == null ? "the default" : level.name().toLowerCase(Locale.ROOT))
                + (isSynchronous() ? ", synchronous," : "") + (ttlMillis > 0 ? " for " + ttlMillis + " ms" : "")
                + (ifVersion == null ? "" : " if version " + Long.toHexString(ifVersion));
    }

    String describeOutcome() {
        return switch (outcome) {
            case null -> "nothing";
            case Outcome.Applied applied -> "applied, version " + Long.toHexString(applied.version());
            case Outcome.Committed committed -> "committed, version " + Long.toHexString(committed.version());
            case Outcome.Read _ -> names().isEmpty() ? "found nothing" : "found " + names();
            case Outcome.NotApplied refused -> "not applied: " + refused.reason() + " " + refused.message();
            case Outcome.Unknown unknown -> "unknown: " + unknown.reason() + " " + unknown.message();
        };
    }

    /** Describes the request and its outcome. */
    String describe() {
        return describeRequest() + " " + describeOutcome();
    }
}
