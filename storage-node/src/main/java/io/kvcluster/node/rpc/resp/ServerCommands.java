package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.redis.CommandTable;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Glob;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that describe the server: one standalone server, which is durable and evicts nothing. */
final class ServerCommands {
    /** Clients choose their commands by it. */
    static final String REDIS_VERSION = "7.2.4";

    private static final Map<String, String> CONFIG = new TreeMap<>(Map.of(
            "databases",
            Integer.toString(Database.COUNT),
            "save",
            "",
            "appendonly",
            "yes",
            "maxmemory",
            "0",
            "maxmemory-policy",
            "noeviction"));

    /** Bounds the size of a reply, and the patterns to compile. */
    private static final int MAX_NAMES = 256;

    private ServerCommands() {}

    static Reply hello(boolean resp3, long id, boolean isSecondary) {
        return new Reply.Many(
                Reply.Shape.MAP,
                List.of(
                        Reply.of("server"),
                        Reply.of("redis"),
                        Reply.of("version"),
                        Reply.of(REDIS_VERSION),
                        Reply.of("proto"),
                        Reply.of(resp3 ? 3 : 2),
                        Reply.of("id"),
                        Reply.of(id),
                        Reply.of("mode"),
                        Reply.of("standalone"),
                        Reply.of("role"),
                        Reply.of(isSecondary ? "replica" : "master"),
                        Reply.of("modules"),
                        Reply.array()));
    }

    static Reply config(Invocation call) {
        if (!call.word(1).equals("get")) {
            throw call.unknownSubcommand();
        }
        if (call.size() < 3) {
            throw ReplyException.arity("config|get");
        }
        List<Glob> patterns =
                words(call, 2).map(pattern -> new Glob(bytes(pattern))).toList();
        return new Reply.Many(
                Reply.Shape.MAP,
                CONFIG.entrySet().stream()
                        .filter(setting ->
                                patterns.stream().anyMatch(pattern -> pattern.matches(bytes(setting.getKey()))))
                        .flatMap(setting -> Stream.of(Reply.of(setting.getKey()), Reply.of(setting.getValue())))
                        .toList());
    }

    static Reply command(Invocation call) {
        List<RedisCommand> all = CommandTable.all();
        String subcommand = call.size() == 1 ? "info" : call.word(1);
        if (subcommand.equals("info")) {
            return Reply.array(
                    call.size() <= 2
                            ? all.stream().map(ServerCommands::describe).toList()
                            : words(call, 2)
                                    .map(name -> describe(CommandTable.find(bytes(name))))
                                    .toList());
        }
        if (call.size() > 2 || !Set.of("count", "list").contains(subcommand)) {
            throw call.unknownSubcommand();
        }
        return subcommand.equals("count")
                ? Reply.of(all.size())
                : Reply.array(all.stream().map(each -> Reply.of(each.name())).toList());
    }

    private static Reply describe(@Nullable RedisCommand command) {
        if (command == null) {
            return Reply.NIL;
        }
        int[] positions = switch (command.keys()) {
            case NONE, COUNTED -> new int[] {0, 0, 0};
            case FIRST -> new int[] {1, 1, 1};
            case FIRST_TWO -> new int[] {1, 2, 1};
            case SECOND -> new int[] {2, 2, 1};
            case ALL, TARGET_AND_SOURCES -> new int[] {1, -1, 1};
            case PAIRS -> new int[] {1, -1, 2};
        };
        List<Reply> flags = command.keys() == RedisCommand.Keys.NONE
                ? List.of()
                : List.of(new Reply.Status(command.use().writes() ? "write" : "readonly"));
        Reply none = new Reply.Many(Reply.Shape.SET, List.of());
        return Reply.array(
                Reply.of(command.name()),
                Reply.of(command.arity()),
                new Reply.Many(Reply.Shape.SET, flags),
                Reply.of(positions[0]),
                Reply.of(positions[1]),
                Reply.of(positions[2]),
                none,
                none,
                none,
                none);
    }

    static Stream<String> words(Invocation call, int first) {
        if (call.size() - first > MAX_NAMES) {
            throw new ReplyException(
                    "ERR the command has " + (call.size() - first) + " names, more than the limit of " + MAX_NAMES);
        }
        return IntStream.range(first, call.size()).mapToObj(call::word);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
