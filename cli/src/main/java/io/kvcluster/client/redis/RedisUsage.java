package io.kvcluster.client.redis;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import redis.clients.jedis.Protocol;

/** Finds the commands that a Redis server has received and that kvcluster lacks. */
public final class RedisUsage {
    /** The commands of docs/reference/redis.md, as INFO names them. A test compares this list with the nodes' table. */
    public static final Set<String> SUPPORTED = words("""
            get set setnx setex psetex getset getdel getex mget mset msetnx append strlen getrange
            setrange incr decr incrby decrby incrbyfloat del unlink exists touch type rename
            renamenx expire pexpire expireat pexpireat persist ttl pttl expiretime pexpiretime scan
            keys dbsize flushdb flushall hset hmset hsetnx hget hmget hgetall hdel hlen hexists
            hkeys hvals hstrlen hincrby hincrbyfloat hscan sadd srem smembers sismember smismember
            scard spop sscan multi exec discard watch unwatch eval eval_ro evalsha evalsha_ro hello
            auth select ping echo quit reset time info command script|load script|exists
            script|flush client|id client|getname client|setname client|setinfo config|get
            command|count command|info command|list memory|usage
            sunion sunionstore sinter sinterstore sdiff sdiffstore
            """);

    /** Sent by replicas, monitoring, redis-cli and this import. Redis before 7 reports no subcommands. */
    private static final Set<String> NOT_OF_APPLICATIONS = words("""
            acl bgrewriteaof bgsave client cluster command config debug failover hpttl lastsave latency memory module monitor psync
            readonly readwrite replconf replicaof role save script shutdown slaveof slowlog sync
            """);

    /** Sentinels find each other with these commands. */
    public static final Set<String> OF_SENTINEL = Set.of("publish", "subscribe");

    private static final Pattern STATISTIC = Pattern.compile("^cmdstat_([^:]+):calls=([1-9]\\d*)", Pattern.MULTILINE);

    private RedisUsage() {}

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    /** Returns the number of calls of each command since the server's statistics were reset; empty if the user may not read them. */
    public static Optional<Map<String, Long>> calls(RedisServer server) throws IOException {
        return server.info("commandstats")
                .map(text -> STATISTIC
                        .matcher(text)
                        .results()
                        .collect(Collectors.toMap(
                                found -> found.group(1),
                                found -> Long.parseLong(found.group(2)),
                                Long::sum,
                                TreeMap::new)))
                .map(RedisUsage::withoutImports);
    }

    /** Whether Sentinels are connected, and no other client subscribes to a channel. False if the user may not list the clients. */
    public static boolean hasOnlySentinelSubscribers(RedisServer server) throws IOException {
        server.send(Protocol.Command.CLIENT, "LIST".getBytes(StandardCharsets.UTF_8));
        List<String> subscribers = server.replies().getFirst() instanceof byte[] clients
                ? new String(clients, StandardCharsets.UTF_8)
                        .lines()
                        .filter(client -> client.matches(".* [ps]?sub=[1-9].*"))
                        .toList()
                : List.of();
        return !subscribers.isEmpty() && subscribers.stream().allMatch(client -> client.contains(" name=sentinel-"));
    }

    /** An import sends one PTTL per transaction. Equal counts mean that the application has sent neither. */
    static Map<String, Long> withoutImports(Map<String, Long> calls) {
        return Objects.equals(calls.get("exec"), calls.get("pttl"))
                ? Maps.filterKeys(
                        calls, command -> !Set.of("multi", "exec", "pttl").contains(command))
                : calls;
    }

    /** Maps each field of {@code spec.resp} that these commands may need to the reason. */
    public static Map<String, String> settings(Set<String> commands, int database) {
        Map<String, String> fields = new TreeMap<>();
        boolean scripts = usesScripts(commands);
        if (scripts) {
            fields.put("scripts", "the server has run scripts");
        }
        if (commands.contains("flushall") || (commands.contains("flushdb") && database == 0)) {
            fields.put(
                    "allowFlushAll",
                    "the server has received "
                            + (commands.contains("flushall") ? "FLUSHALL" : "FLUSHDB, which needs it in database 0"));
        }
        if (scripts || !Collections.disjoint(commands, Set.of("exec", "mset", "del", "unlink"))) {
            fields.put(
                    "splitLargeTransactions",
                    "only if an EXEC, MSET, DEL or UNLINK has more than 4096 keys, or a script deletes more than 128, and it need not be atomic");
        }
        return fields;
    }

    public static boolean usesScripts(Set<String> commands) {
        return commands.stream().anyMatch(command -> command.startsWith("eval"));
    }

    public static boolean isMissing(String command) {
        // Applications use these to subscribe to keyspace events, and for client-side caching.
        return Set.of("config|set", "client|tracking").contains(command)
                || (!SUPPORTED.contains(command) && !NOT_OF_APPLICATIONS.contains(command.replaceFirst("\\|.*", "")));
    }
}
