package io.kvcluster.node.redis;

import io.kvcluster.node.command.Entries;
import io.kvcluster.node.command.ValueType;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/** The commands that hashes and sets have in common. */
final class EntryCommands {
    private EntryCommands() {}

    static RedisCommand.Handler size(ValueType type) {
        return (call, data) -> Reply.of(data.entries(call.key(), type).size());
    }

    static RedisCommand.Handler contains(ValueType type) {
        return (call, data) -> Reply.of(data.entries(call.key(), type).contains(call.argument(2)));
    }

    static RedisCommand.Handler names(ValueType type, Reply.Shape shape) {
        return (call, data) -> {
            Entries entries = data.entries(call.key(), type);
            return Reply.many(shape, entries.size(), i -> Reply.of(entries.name(i)));
        };
    }

    static RedisCommand.Handler remove(ValueType type) {
        return (call, data) -> {
            Entries entries = data.entries(call.key(), type);
            NavigableMap<byte[], Optional<byte[]>> changes = Entries.newChanges();
            call.arguments().stream()
                    .skip(2)
                    .filter(entries::contains)
                    .forEach(name -> changes.put(name, Optional.empty()));
            if (!changes.isEmpty()) {
                data.update(call.key(), entries.with(changes), type);
            }
            return Reply.of(changes.size());
        };
    }

    /** Returns all matches at once. */
    static RedisCommand.Handler scan(ValueType type) {
        return (call, data) -> {
            ScanOptions.cursor(call.argument(2));
            Entries entries = data.entries(call.key(), type);
            if (entries.size() == 0) {
                return Reply.array(Reply.of("0"), Reply.array());
            }
            ScanOptions options = ScanOptions.of(call, 3);
            Glob glob = new Glob(options.pattern());
            data.addWork(glob.work(entries.bytes().length));
            int[] found = IntStream.range(0, entries.size())
                    .filter(i -> glob.matches(entries.name(i)))
                    .toArray();
            int each = type == ValueType.HASH && !options.omitsValues() ? 2 : 1;
            return Reply.array(
                    Reply.of("0"),
                    Reply.many(
                            Reply.Shape.ARRAY,
                            each * found.length,
                            i -> Reply.of(
                                    i % each == 0 ? entries.name(found[i / each]) : entries.value(found[i / each]))));
        };
    }
}
