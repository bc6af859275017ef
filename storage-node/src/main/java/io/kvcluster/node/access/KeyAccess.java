package io.kvcluster.node.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks one caller's permissions for each request, after it was decoded. */
public record KeyAccess(Caller caller) {
    /** The Java client reads these keys to find out whether a node can serve requests. */
    private static final KeyRange PROBE_KEYS = KeyRange.withPrefix("kvcluster.probe.".getBytes(US_ASCII));

    private static final byte[] EMPTY = {};

    public KeyService guard(KeyService next) {
        return request -> {
            if (request instanceof ClientRequest.Execute(var command, var done) && isProbeWithoutPermission(command)) {
                next.handle(command, caller.isEnforced() ? outcome -> done.accept(withoutValue(outcome)) : done);
                return;
            }
            Outcome.NotApplied denial = check(request);
            if (denial != null) {
                request.refuse(denial);
            } else if (request instanceof ClientRequest.Watch watch) {
                watch.started().accept(CheckedWatch.start(caller, next, watch.query(), watch.sink()));
            } else if (request instanceof ClientRequest.Execute(Command.Txn txn, var done)
                    && txn.transaction().idempotency() != null) {
                next.handle(new Command.Txn(txn.transaction().ofCaller(caller.identity()), txn.request()), done);
            } else if (request instanceof ClientRequest.Execute(var write, var done)
                    && write.request().receipt() instanceof Transaction.Idempotency receipt) {
                next.handle(
                        write.withRequest(write.request().withReceipt(receipt.as(receipt.key(), caller.identity()))),
                        done);
            } else {
                next.submit(request);
            }
        };
    }

    /** Returns the error for the client, or null if the caller may read the key. */
    public Outcome.@Nullable NotApplied checkGet(byte[] key) {
        return caller.authorize(Need.READ, key, "get", true);
    }

    /** Whether the caller may read all keys with the prefix. Records no rejection. */
    public boolean mayRead(byte[] prefix) {
        return caller.allows(Need.READ, prefix);
    }

    /** Like {@link #check(Map)}, but records no rejection. */
    public boolean allows(Key key, Program.Use use) {
        return needs(use).stream().allMatch(need -> caller.allows(need, key.bytes()));
    }

    /** Returns the error for the client, or null if the caller may list a partition. */
    public Outcome.@Nullable NotApplied checkListPartition() {
        return caller.authorize(Need.READ_ALL, EMPTY, "list partition", true);
    }

    /** Returns the error for the client, or null if the caller may list the keys with the prefix and delete them. */
    public Outcome.@Nullable NotApplied checkFlush(byte[] prefix) {
        Outcome.NotApplied denial = caller.authorize(Need.READ, prefix, "flush", true);
        return denial == null ? caller.authorize(Need.WRITE, prefix, "flush", true) : denial;
    }

    /** Returns the error for the client, or null if the caller may read the archived values of the key or prefix. */
    public Outcome.@Nullable NotApplied checkUndo(byte[] prefix, String operation) {
        return caller.authorizeAudited(Need.UNDO, prefix, operation);
    }

    /** Returns the error for the client, or null if the caller may use the keys in these ways. */
    public Outcome.@Nullable NotApplied check(Map<Key, Program.Use> uses) {
        for (Map.Entry<Key, Program.Use> use : uses.entrySet()) {
            for (Need need : needs(use.getValue())) {
                Outcome.NotApplied denial = caller.authorize(need, use.getKey().bytes(), "txn", true);
                if (denial != null) {
                    return denial;
                }
            }
        }
        return null;
    }

    /** <b>Must</b> have no default case, so that a new kind of request without a permission does not compile. */
    private Outcome.@Nullable NotApplied check(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Execute execute -> check(execute.command());
            case ClientRequest.ListPartition _ -> checkListPartition();
            case ClientRequest.Find find ->
                caller.authorize(Need.READ, find.query().prefix(), "list", true);
            case ClientRequest.Watch watch ->
                caller.authorize(Need.READ, watch.query().range().prefix(), CheckedWatch.OPERATION, true);
        };
    }

    private Outcome.@Nullable NotApplied check(Command command) {
        return switch (command) {
            case Command.Get _ -> checkGet(command.key().bytes());
            case Command.Put _ -> checkWrite(command, "put");
            case Command.Delete _ -> checkWrite(command, "delete");
            case Command.Txn txn -> check(txn.transaction());
        };
    }

    /** <b>Must</b>: every key is checked first, even if the request is then answered from its receipt. */
    private Outcome.@Nullable NotApplied check(Transaction txn) {
        record Use(Need need, Key key) {}
        Map<Use, String> firstUses = new LinkedHashMap<>();
        for (int i = 0; i < txn.conditions().size(); i++) {
            firstUses.putIfAbsent(new Use(Need.READ, txn.conditions().get(i).key()), "conditions[" + i + "]");
        }
        for (int i = 0; i < txn.operations().size(); i++) {
            String field = "operations[" + i + "]";
            txn.operations()
                    .get(i)
                    .uses()
                    .forEach((key, use) ->
                            needs(use).forEach(need -> firstUses.putIfAbsent(new Use(need, key), field)));
        }
        for (Map.Entry<Use, String> first : firstUses.entrySet()) {
            Use use = first.getKey();
            Outcome.NotApplied denial = caller.authorize(use.need(), use.key().bytes(), "txn", true);
            if (denial != null) {
                Outcome.MissingPermission missing = denial.missing();
                return missing == null || txn.program() != null
                        ? denial
                        : Outcome.NotApplied.forbidden(first.getValue() + ": " + denial.message(), missing);
            }
        }
        return null;
    }

    private static List<Need> needs(Program.Use use) {
        return !use.writes() ? List.of(Need.READ) : use.reads() ? List.of(Need.READ, Need.WRITE) : List.of(Need.WRITE);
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
