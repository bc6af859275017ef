package io.kvcluster.node.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wraps the node's key operations so that each checks one caller's permissions, after the request was decoded. */
public record KeyAccess(Caller caller) {
    /** The Java client reads these keys to find out whether a node can serve requests. */
    private static final KeyRange PROBE_KEYS = KeyRange.withPrefix("kvcluster.probe.".getBytes(US_ASCII));

    private static final byte[] EMPTY = {};

    public CommandHandler guard(CommandHandler handler) {
        return (command, done) -> {
            if (isProbeWithoutPermission(command)) {
                handler.handle(command, caller.isEnforced() ? outcome -> done.accept(withoutValue(outcome)) : done);
                return;
            }
            Outcome.NotApplied denial = check(command);
            if (denial == null) {
                handler.handle(command, done);
            } else {
                done.accept(denial);
            }
        };
    }

    public KeyLister guard(KeyLister keys) {
        return (query, done) -> {
            Outcome.NotApplied denial = checkListPartition();
            if (denial == null) {
                keys.list(query, done);
            } else {
                done.accept(new KeyLister.Result.Refused(denial));
            }
        };
    }

    public KeyFinder guard(KeyFinder finder) {
        return (query, done) -> {
            Outcome.NotApplied denial = caller.authorize(Need.READ, query.prefix(), "list", true);
            if (denial == null) {
                finder.find(query, done);
            } else {
                done.accept(new KeyFinder.Result.Refused(denial));
            }
        };
    }

    public KeyWatcher guard(KeyWatcher watcher) {
        return (query, sink) -> CheckedWatch.start(caller, watcher, query, sink);
    }

    /** Returns the error for the client, or null if the caller may read the key. */
    public Outcome.@Nullable NotApplied checkGet(byte[] key) {
        return caller.authorize(Need.READ, key, "get", true);
    }

    /** Returns the error for the client, or null if the caller may list a partition. */
    public Outcome.@Nullable NotApplied checkListPartition() {
        return caller.authorize(Need.READ_ALL, EMPTY, "list partition", true);
    }

    private Outcome.@Nullable NotApplied check(Command command) {
        return switch (command) {
            case Command.Get _ -> checkGet(command.key().bytes());
            case Command.Put _ -> checkWrite(command, "put");
            case Command.Delete _ -> checkWrite(command, "delete");
        };
    }

    private Outcome.@Nullable NotApplied checkWrite(Command command, String operation) {
        byte[] key = command.key().bytes();
        Outcome.NotApplied denial = caller.authorize(Need.WRITE, key, operation, true);
        // A mismatch reveals the key's version.
        return denial == null && command.request().condition() != null
                ? caller.authorize(Need.READ_FOR_CONDITION, key, operation, true)
                : denial;
    }

    private boolean isProbeWithoutPermission(Command command) {
        return command instanceof Command.Get
                && command.request().level() == ConsistencyLevel.QUORUM
                && PROBE_KEYS.contains(command.key())
                && caller.isKnownButCannotRead(command.key().bytes());
    }

    private static Outcome withoutValue(Outcome outcome) {
        if (!(outcome instanceof Outcome.Read read)) {
            return outcome;
        }
        // The level and the number of replicas would reveal that Raft controls the key.
        Outcome.ServingInfo served = read.servedBy();
        return new Outcome.Read(
                List.of(),
                EMPTY,
                new Outcome.ServingInfo(served.node(), ConsistencyLevel.QUORUM, 0, served.ringEpoch()));
    }
}
