package io.kvcluster.node.redis;

import static io.kvcluster.node.command.ValueType.HASH;
import static io.kvcluster.node.command.ValueType.SET;
import static io.kvcluster.node.redis.RedisCommand.Trait.IGNORES_ABSENT;
import static io.kvcluster.node.redis.RedisCommand.Trait.ONLY_DELETES;
import static io.kvcluster.node.redis.RedisCommand.Trait.SPLITTABLE;

import io.kvcluster.node.command.Program.Use;
import io.kvcluster.node.redis.RedisCommand.Group;
import io.kvcluster.node.redis.RedisCommand.Keys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All commands of the Redis port. A leader of an earlier release refuses a new command, but a new option needs a new peer protocol. */
public final class CommandTable {
    /** Where errors send the reader. */
    public static final String REFERENCE = "docs/reference/redis.md";

    private static final Map<String, RedisCommand> COMMANDS = new LinkedHashMap<>();

    static {
        add(Group.STRINGS, "get", 2, Keys.FIRST, Use.READ, StringCommands::get);
        add(Group.STRINGS, "set", -3, Keys.FIRST, Use.REPLACE, StringCommands::set);
        add(Group.STRINGS, "setnx", 3, Keys.FIRST, Use.REPLACE, StringCommands::setIfAbsent);
        add(Group.STRINGS, "setex", 4, Keys.FIRST, Use.OVERWRITE, StringCommands::set);
        add(Group.STRINGS, "psetex", 4, Keys.FIRST, Use.OVERWRITE, StringCommands::set);
        add(Group.STRINGS, "getset", 3, Keys.FIRST, Use.UPDATE, StringCommands::getAndSet);
        add(
                Group.STRINGS,
                "getdel",
                2,
                Keys.FIRST,
                Use.UPDATE,
                StringCommands::getAndDelete,
                ONLY_DELETES,
                IGNORES_ABSENT);
        add(Group.STRINGS, "getex", -2, Keys.FIRST, Use.UPDATE, StringCommands::getAndExpire, IGNORES_ABSENT);
        add(Group.STRINGS, "mget", -2, Keys.ALL, Use.READ, StringCommands::getMany, SPLITTABLE);
        add(Group.STRINGS, "mset", -3, Keys.PAIRS, Use.OVERWRITE, StringCommands::setMany, SPLITTABLE);
        add(Group.STRINGS, "msetnx", -3, Keys.PAIRS, Use.REPLACE, StringCommands::setIfAbsent);
        add(Group.STRINGS, "append", 3, Keys.FIRST, Use.UPDATE, StringCommands::append);
        add(Group.STRINGS, "strlen", 2, Keys.FIRST, Use.READ, StringCommands::length);
        add(Group.STRINGS, "getrange", 4, Keys.FIRST, Use.READ, StringCommands::getRange);
        add(Group.STRINGS, "setrange", 4, Keys.FIRST, Use.UPDATE, StringCommands::setRange);
        add(Group.STRINGS, "incr", 2, Keys.FIRST, Use.UPDATE, StringCommands::increment);
        add(Group.STRINGS, "decr", 2, Keys.FIRST, Use.UPDATE, StringCommands::decrement);
        add(Group.STRINGS, "incrby", 3, Keys.FIRST, Use.UPDATE, StringCommands::increment);
        add(Group.STRINGS, "decrby", 3, Keys.FIRST, Use.UPDATE, StringCommands::decrement);
        add(Group.STRINGS, "incrbyfloat", 3, Keys.FIRST, Use.UPDATE, StringCommands::incrementByFloat);
        add(
                Group.KEYS,
                "del",
                -2,
                Keys.ALL,
                Use.REPLACE,
                KeyCommands::delete,
                ONLY_DELETES,
                IGNORES_ABSENT,
                SPLITTABLE);
        add(
                Group.KEYS,
                "unlink",
                -2,
                Keys.ALL,
                Use.REPLACE,
                KeyCommands::delete,
                ONLY_DELETES,
                IGNORES_ABSENT,
                SPLITTABLE);
        add(Group.KEYS, "exists", -2, Keys.ALL, Use.INSPECT, KeyCommands::exists, SPLITTABLE);
        add(Group.KEYS, "touch", -2, Keys.ALL, Use.INSPECT, KeyCommands::exists, SPLITTABLE);
        add(Group.KEYS, "type", 2, Keys.FIRST, Use.INSPECT, KeyCommands::type);
        add(Group.KEYS, "rename", 3, Keys.FIRST_TWO, Use.UPDATE, KeyCommands::rename);
        add(Group.KEYS, "renamenx", 3, Keys.FIRST_TWO, Use.UPDATE, KeyCommands::renameIfAbsent);
        add(Group.KEYS, "expire", -3, Keys.FIRST, Use.UPDATE, KeyCommands.expire(Timing.EX), IGNORES_ABSENT);
        add(Group.KEYS, "pexpire", -3, Keys.FIRST, Use.UPDATE, KeyCommands.expire(Timing.PX), IGNORES_ABSENT);
        add(Group.KEYS, "expireat", -3, Keys.FIRST, Use.UPDATE, KeyCommands.expire(Timing.EXAT), IGNORES_ABSENT);
        add(Group.KEYS, "pexpireat", -3, Keys.FIRST, Use.UPDATE, KeyCommands.expire(Timing.PXAT), IGNORES_ABSENT);
        add(Group.KEYS, "persist", 2, Keys.FIRST, Use.UPDATE, KeyCommands::persist, IGNORES_ABSENT);
        add(Group.KEYS, "ttl", 2, Keys.FIRST, Use.INSPECT, KeyCommands.expiry(Timing.EX));
        add(Group.KEYS, "pttl", 2, Keys.FIRST, Use.INSPECT, KeyCommands.expiry(Timing.PX));
        add(Group.KEYS, "expiretime", 2, Keys.FIRST, Use.INSPECT, KeyCommands.expiry(Timing.EXAT));
        add(Group.KEYS, "pexpiretime", 2, Keys.FIRST, Use.INSPECT, KeyCommands.expiry(Timing.PXAT));
        add(Group.KEYS, "scan", -2);
        add(Group.KEYS, "keys", 2);
        add(Group.KEYS, "dbsize", 1);
        add(Group.KEYS, "flushdb", -1);
        add(Group.KEYS, "flushall", -1);
        add(Group.HASHES, "hset", -4, Keys.FIRST, Use.UPDATE, HashCommands::set);
        add(Group.HASHES, "hmset", -4, Keys.FIRST, Use.UPDATE, HashCommands::setMany);
        add(Group.HASHES, "hsetnx", 4, Keys.FIRST, Use.UPDATE, HashCommands::setIfAbsent);
        add(Group.HASHES, "hget", 3, Keys.FIRST, Use.READ, HashCommands::get);
        add(Group.HASHES, "hmget", -3, Keys.FIRST, Use.READ, HashCommands::getMany);
        add(Group.HASHES, "hgetall", 2, Keys.FIRST, Use.READ, HashCommands::getAll);
        add(Group.HASHES, "hdel", -3, Keys.FIRST, Use.UPDATE, EntryCommands.remove(HASH), IGNORES_ABSENT);
        add(Group.HASHES, "hlen", 2, Keys.FIRST, Use.READ, EntryCommands.size(HASH));
        add(Group.HASHES, "hexists", 3, Keys.FIRST, Use.READ, EntryCommands.contains(HASH));
        add(Group.HASHES, "hkeys", 2, Keys.FIRST, Use.READ, EntryCommands.names(HASH, Reply.Shape.ARRAY));
        add(Group.HASHES, "hvals", 2, Keys.FIRST, Use.READ, HashCommands::values);
        add(Group.HASHES, "hstrlen", 3, Keys.FIRST, Use.READ, HashCommands::valueLength);
        add(Group.HASHES, "hincrby", 4, Keys.FIRST, Use.UPDATE, HashCommands::increment);
        add(Group.HASHES, "hincrbyfloat", 4, Keys.FIRST, Use.UPDATE, HashCommands::incrementByFloat);
        add(Group.HASHES, "hscan", -3, Keys.FIRST, Use.READ, EntryCommands.scan(HASH));
        add(Group.SETS, "sadd", -3, Keys.FIRST, Use.UPDATE, SetCommands::add);
        add(Group.SETS, "srem", -3, Keys.FIRST, Use.UPDATE, EntryCommands.remove(SET), IGNORES_ABSENT);
        add(Group.SETS, "smembers", 2, Keys.FIRST, Use.READ, EntryCommands.names(SET, Reply.Shape.SET));
        add(Group.SETS, "sismember", 3, Keys.FIRST, Use.READ, EntryCommands.contains(SET));
        add(Group.SETS, "smismember", -3, Keys.FIRST, Use.READ, SetCommands::containsEach);
        add(Group.SETS, "scard", 2, Keys.FIRST, Use.READ, EntryCommands.size(SET));
        add(Group.SETS, "spop", -2, Keys.FIRST, Use.UPDATE, SetCommands::pop, IGNORES_ABSENT);
        add(Group.SETS, "sscan", -3, Keys.FIRST, Use.READ, EntryCommands.scan(SET));
        for (SetAlgebra operation : SetAlgebra.values()) {
            add(Group.SETS, operation.command(), -2, Keys.ALL, Use.READ, operation::members);
            add(Group.SETS, operation.command() + "store", -3, Keys.TARGET_AND_SOURCES, Use.UPDATE, operation::store);
        }
        add(Group.TRANSACTIONS, "multi", 1);
        add(Group.TRANSACTIONS, "exec", 1);
        add(Group.TRANSACTIONS, "discard", 1);
        add(Group.TRANSACTIONS, "watch", -2, Keys.ALL, Use.INSPECT, null);
        add(Group.TRANSACTIONS, "unwatch", 1, Keys.NONE, Use.INSPECT, (_, _) -> Reply.OK);
        add(Group.SCRIPTS, "eval", -3, Keys.COUNTED, Use.UPDATE, Scripts::eval);
        add(Group.SCRIPTS, "eval_ro", -3, Keys.COUNTED, Use.READ, Scripts::eval);
        add(Group.SCRIPTS, "evalsha", -3, Keys.COUNTED, Use.UPDATE, Scripts::missing);
        add(Group.SCRIPTS, "evalsha_ro", -3, Keys.COUNTED, Use.READ, Scripts::missing);
        add(Group.SCRIPTS, "script", -2);
        add(Group.CONNECTION, "hello", -1);
        add(Group.CONNECTION, "auth", -2);
        add(Group.CONNECTION, "select", 2);
        add(Group.CONNECTION, "ping", -1, Keys.NONE, Use.INSPECT, CommandTable::ping);
        add(Group.CONNECTION, "echo", 2, Keys.NONE, Use.INSPECT, (call, _) -> Reply.of(call.argument(1)));
        add(Group.CONNECTION, "quit", -1);
        add(Group.CONNECTION, "reset", 1);
        add(Group.CONNECTION, "client", -2);
        add(Group.SERVER, "time", 1, Keys.NONE, Use.INSPECT, CommandTable::time);
        add(Group.SERVER, "memory", -3, Keys.SECOND, Use.READ, KeyCommands::memoryUsage);
        add(Group.SERVER, "info", -1);
        add(Group.SERVER, "command", -1);
        add(Group.SERVER, "config", -2);
    }

    private CommandTable() {}

    private static void add(Group group, String name, int arity) {
        add(group, name, arity, Keys.NONE, Use.INSPECT, null);
    }

    private static void add(
            Group group,
            String name,
            int arity,
            Keys keys,
            Use use,
            RedisCommand.@Nullable Handler handler,
            RedisCommand.Trait... traits) {
        COMMANDS.put(name, new RedisCommand(name, group, arity, keys, use, Set.of(traits), handler));
    }

    public static List<RedisCommand> all() {
        return List.copyOf(COMMANDS.values());
    }

    /** Returns null if there is no such command. */
    public static @Nullable RedisCommand find(byte[] name) {
        return COMMANDS.get(Invocation.word(name));
    }

    private static Reply ping(Invocation call, Workspace data) {
        if (call.size() > 2) {
            throw ReplyException.arity("ping");
        }
        return call.size() == 1 ? new Reply.Status("PONG") : Reply.of(call.argument(1));
    }

    private static Reply time(Invocation call, Workspace data) {
        return Reply.array(
                Reply.of(Long.toString(data.timeMillis() / 1_000)),
                Reply.of(Long.toString(data.timeMillis() % 1_000 * 1_000)));
    }
}
