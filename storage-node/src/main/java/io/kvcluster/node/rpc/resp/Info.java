package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.proto.ring.RingTable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One INFO command. <b>Must</b>: a figure that is unknown is omitted, and never reported as 0. */
final class Info {
    /** Client libraries send a plain INFO when they connect, whereas monitoring names the sections. */
    private static final long PLAIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final RespServices services;
    private final Client client;
    private final Set<String> named;

    private Info(RespServices services, Client client, Invocation call) {
        this.services = services;
        this.client = client;
        this.named = ServerCommands.words(call, 1).collect(Collectors.toSet());
    }

    static Step of(RespServices services, Scheduler loop, Client client, Invocation call) {
        Info info = new Info(services, client, call);
        if (!info.wants("Keyspace")) {
            return Step.done("info", info.reply(null));
        }
        long waitNanos = info.named.isEmpty() ? PLAIN_WAIT_NANOS : WAIT_NANOS;
        return Step.barrier(
                "info",
                true,
                (_, done) -> services.counts().get(loop, waitNanos, counts -> done.accept(info.reply(counts))));
    }

    private boolean wants(String section) {
        return named.isEmpty()
                || !Collections.disjoint(
                        named, Set.of("all", "default", "everything", section.toLowerCase(Locale.ROOT)));
    }

    private Response reply(@Nullable SortedMap<Integer, KeyCounts.Count> counts) {
        Map<String, List<String>> sections = sections();
        if (counts != null) {
            sections.put(
                    "Keyspace",
                    counts.entrySet().stream()
                            .filter(each -> client.access()
                                    .mayRead(Database.of(each.getKey()).withPrefix(new byte[0])))
                            .map(each -> describe(each.getKey(), each.getValue()))
                            .toList());
        }
        return client.encode(Reply.of(sections.entrySet().stream()
                .filter(section -> wants(section.getKey()))
                .map(section -> section.getValue().stream()
                        .map(line -> line + "\r\n")
                        .collect(Collectors.joining("", "# " + section.getKey() + "\r\n", "")))
                .collect(Collectors.joining("\r\n"))));
    }

    private String describe(int database, KeyCounts.Count count) {
        long meanTtl = count.expiring() == 0
                ? 0
                : Math.max(
                        1,
                        (long) (count.expirySum() / count.expiring())
                                - services.cluster().nowMillis());
        return "db" + database + ":keys=" + count.keys() + ",expires=" + count.expiring() + ",avg_ttl=" + meanTtl;
    }

    private Map<String, List<String>> sections() {
        NodeInfo node = services.backend().info();
        RedisStats stats = services.stats();
        boolean loading =
                services.backend().cluster().ring().map(RingTable::hasLoading).orElse(true);
        long commands = stats.commands().values().stream()
                .flatMap(each -> each.values().stream())
                .mapToLong(count -> count)
                .sum();
        Map<String, List<String>> sections = new LinkedHashMap<>();
        sections.put(
                "Server",
                List.of(
                        "redis_version:" + ServerCommands.REDIS_VERSION,
                        "redis_mode:standalone",
                        "kvcluster_version:" + node.version(),
                        "kvcluster_cluster:" + node.cluster(),
                        "kvcluster_node:" + node.name()));
        sections.put(
                "Clients",
                List.of(
                        "connected_clients:" + stats.connections.get(),
                        "maxclients:" + RespServer.MAX_CONNECTIONS,
                        "blocked_clients:0"));
        sections.put(
                "Memory",
                List.of(
                        "used_memory:"
                                + (Runtime.getRuntime().totalMemory()
                                        - Runtime.getRuntime().freeMemory()),
                        "maxmemory:0",
                        "maxmemory_policy:noeviction"));
        sections.put("Persistence", List.of("loading:" + (loading ? 1 : 0), "aof_enabled:1"));
        sections.put(
                "Stats",
                List.of(
                        "total_connections_received:" + stats.accepted.get(),
                        "total_commands_processed:" + commands,
                        "rejected_connections:" + stats.rejected.sum()));
        sections.put("Replication", List.of(services.cluster().isSecondary() ? "role:slave" : "role:master"));
        sections.put("Cluster", List.of("cluster_enabled:0"));
        return sections;
    }
}
