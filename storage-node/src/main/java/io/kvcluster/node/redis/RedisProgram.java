package io.kvcluster.node.redis;

import com.google.common.collect.Sets;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Program.Use;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commands that take effect together. An error that Redis would have too is a result like any other, and keeps the earlier
 * writes. Immutable.
 */
public final class RedisProgram implements Program {
    /** The encoded replies of one transaction. The largest hash fits. */
    static final int REPLY_BYTES = 3 << 20;

    /** Allows for the names and keys of two commands with values of the largest size. */
    private static final int ARGUMENT_BYTES = Limits.TXN_BYTES + (64 << 10);

    private static final Logger LOG = LoggerFactory.getLogger(RedisProgram.class);

    private final Database database;
    private final boolean resp3;
    private final List<Invocation> commands;
    private final Discovery discovery;
    private final Use scriptUse;
    private final Map<Key, Use> uses = new LinkedHashMap<>();
    private final boolean hasScripts;

    public RedisProgram(Database database, boolean resp3, List<Invocation> commands, Discovery discovery) {
        this.database = database;
        this.resp3 = resp3;
        this.commands = List.copyOf(commands);
        this.discovery = discovery;
        Use ofScripts = null;
        for (Invocation command : commands) {
            // A script that declares more keys than a transaction holds discovers those that it needs.
            int held = command.command().isScript() && command.keys().size() > Limits.TXN_KEYS
                    ? 1
                    : command.keys().size();
            for (int i = 0; i < held; i++) {
                uses.merge(command.keys().get(i), command.use(i), Use::and);
            }
            if (command.command().isScript()) {
                ofScripts = ofScripts == null ? command.use() : ofScripts.and(command.use());
            }
        }
        uses.remove(Invocation.TOO_LONG);
        this.hasScripts = ofScripts != null;
        this.scriptUse = ofScripts == null ? Use.READ : ofScripts;
        discovery.keys().forEach(key -> uses.merge(key, scriptUse, Use::and));
    }

    public RedisProgram with(Discovery other) {
        return new RedisProgram(database, resp3, commands, other);
    }

    /** How it uses a discovered key. */
    public Use scriptUse() {
        return scriptUse;
    }

    public Database database() {
        return database;
    }

    public boolean isResp3() {
        return resp3;
    }

    public List<Invocation> commands() {
        return commands;
    }

    public Discovery discovery() {
        return discovery;
    }

    @Override
    public Map<Key, Use> uses() {
        return uses;
    }

    public boolean writes() {
        return uses.values().stream().anyMatch(Use::writes);
    }

    @Override
    public boolean onlyDeletes() {
        return commands.stream()
                .allMatch(each -> !each.use().writes() || each.command().has(RedisCommand.Trait.ONLY_DELETES));
    }

    @Override
    public int putBytes(Set<Key> keys) {
        long bytes = commands.stream()
                .filter(each -> each.use().writes() && each.keys().stream().anyMatch(keys::contains))
                .flatMap(each -> each.split().stream())
                .filter(each -> each.keys().stream().anyMatch(keys::contains))
                .mapToLong(Invocation::heapBytes)
                .sum();
        return (int) Math.min(bytes, Limits.TXN_BYTES);
    }

    @Override
    public boolean hasScripts() {
        return hasScripts;
    }

    public boolean fitsTransaction() {
        return excess(Set.of()) == null;
    }

    /** Returns the limit of a transaction that it exceeds together with the watched keys, or null if it fits. */
    public @Nullable String excess(Set<Key> watched) {
        int keys = watched.isEmpty()
                ? uses.size()
                : Sets.union(uses.keySet(), watched).size();
        long bytes = 0;
        for (Invocation command : commands) {
            bytes += command.bytes();
        }
        // A larger read of one command needs no transaction, and takes no locks without one.
        boolean large = !hasScripts && (commands.size() > 1 || writes());
        int maxKeys = large ? Limits.REDIS_TXN_KEYS : Limits.TXN_KEYS;
        int maxCommands = large ? Limits.REDIS_TXN_KEYS : Limits.TXN_ITEMS;
        if (keys > maxKeys) {
            return keys + " keys, more than the limit of " + maxKeys;
        }
        long keyBytes = keys > Limits.TXN_KEYS
                ? uses.keySet().stream().mapToLong(key -> key.bytes().length).sum()
                : 0;
        if (keyBytes > Limits.REDIS_TXN_KEY_BYTES) {
            return keyBytes + " bytes of keys, more than the limit of " + Limits.REDIS_TXN_KEY_BYTES;
        }
        if (commands.size() > maxCommands) {
            return commands.size() + " commands, more than the limit of " + maxCommands;
        }
        return bytes > ARGUMENT_BYTES
                ? bytes + " bytes of arguments, more than the limit of " + Limits.TXN_BYTES
                : null;
    }

    /** A defect in a command must not stop the node, which any client could then do. */
    @Override
    public TxnEvaluator.Evaluation run(Map<Key, TxnEvaluator.Value> stored, long nowMillis, BooleanSupplier cancelled) {
        Workspace data = new Workspace(this, stored, nowMillis, cancelled);
        try {
            List<Transaction.Result> replies = runAll(data);
            return hasScripts ? withNotes(data, replies) : succeed(data, replies);
        } catch (Workspace.Abort abort) {
            // A run that lacks a key may have failed only for that reason.
            return hasScripts && !data.scripts().notes.isComplete() ? withNotes(data, List.of()) : abort.instead;
        } catch (RuntimeException bug) {
            LOG.error(
                    "event=redis_command_failed command={}",
                    commands.getFirst().command().name(),
                    bug);
            return new Workspace.Abort(Reason.INTERNAL, "internal error, which is in the log of the key's leader")
                    .instead;
        }
    }

    private List<Transaction.Result> runAll(Workspace data) {
        List<Transaction.Result> results = new ArrayList<>(commands.size());
        int replyBytes = 0;
        for (Invocation command : commands) {
            data.checkWork();
            ReplyEncoder reply = new ReplyEncoder(resp3, REPLY_BYTES - replyBytes).add(command.run(data));
            if (reply.isTooLarge()) {
                throw tooLarge("return", REPLY_BYTES);
            }
            results.add(new Transaction.Result(false, reply.toBytes(), 0, 0));
            replyBytes += results.getLast().value().length;
        }
        return results;
    }

    private TxnEvaluator.Evaluation withNotes(Workspace data, List<Transaction.Result> replies) {
        ScriptKeys keys = data.scripts();
        keys.notes.timeMillis = data.timeMillis();
        List<Transaction.Result> notes = keys.notes.encode();
        if (!keys.notes.isComplete()) {
            return new TxnEvaluator.Succeeded(Map.of(), notes);
        }
        data.writes().keySet().removeIf(key -> !keys.isHeld(key));
        // Must: no lock covers a key that is created meanwhile, so a stored value could depend on an outdated listing.
        if (keys.hasListed() && data.writes().values().stream().anyMatch(Optional::isPresent)) {
            throw new Workspace.Abort(
                    Reason.INVALID_OPERATION,
                    "the script calls KEYS or SCAN, and may therefore only read and delete keys");
        }
        replies.addAll(notes);
        return succeed(data, replies);
    }

    private static TxnEvaluator.Evaluation succeed(Workspace data, List<Transaction.Result> results) {
        long written = 0;
        for (Optional<TxnEvaluator.Value> value : data.writes().values()) {
            written += value.isEmpty() ? 0 : value.get().bytes().length;
        }
        if (written > Limits.TXN_BYTES) {
            throw tooLarge("write", Limits.TXN_BYTES);
        }
        return new TxnEvaluator.Succeeded(data.writes(), results);
    }

    static Workspace.Abort tooLarge(String verb, int limit) {
        return new Workspace.Abort(
                Reason.TXN_TOO_LARGE, "the commands " + verb + " more than the limit of " + limit + " bytes");
    }
}
