package io.kvcluster.node.redis;

import static io.kvcluster.node.command.ValueType.HASH;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kvcluster.node.command.Entries;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands on hashes. */
final class HashCommands {
    private HashCommands() {}

    static Reply set(Invocation call, Workspace data) {
        if (call.size() % 2 != 0) {
            throw ReplyException.arity(call.command().name());
        }
        Entries hash = data.entries(call.key(), HASH);
        NavigableMap<byte[], Optional<byte[]>> changes = Entries.newChanges();
        for (int i = 2; i < call.size(); i += 2) {
            changes.put(call.argument(i), Optional.of(call.argument(i + 1)));
        }
        data.update(call.key(), hash.with(changes), HASH);
        return Reply.of(
                changes.keySet().stream().filter(field -> !hash.contains(field)).count());
    }

    static Reply setMany(Invocation call, Workspace data) {
        set(call, data);
        return Reply.OK;
    }

    static Reply setIfAbsent(Invocation call, Workspace data) {
        return field(call, data) == null ? set(call, data) : Reply.of(false);
    }

    static Reply get(Invocation call, Workspace data) {
        return Reply.of(field(call, data));
    }

    static Reply getMany(Invocation call, Workspace data) {
        Entries hash = data.entries(call.key(), HASH);
        return Reply.many(Reply.Shape.ARRAY, call.size() - 2, i -> Reply.of(hash.get(call.argument(i + 2))));
    }

    static Reply getAll(Invocation call, Workspace data) {
        Entries hash = data.entries(call.key(), HASH);
        return Reply.many(
                Reply.Shape.MAP, 2 * hash.size(), i -> Reply.of(i % 2 == 0 ? hash.name(i / 2) : hash.value(i / 2)));
    }

    static Reply values(Invocation call, Workspace data) {
        Entries hash = data.entries(call.key(), HASH);
        return Reply.many(Reply.Shape.ARRAY, hash.size(), i -> Reply.of(hash.value(i)));
    }

    static Reply valueLength(Invocation call, Workspace data) {
        byte[] value = field(call, data);
        return Reply.of(value == null ? 0 : value.length);
    }

    static Reply increment(Invocation call, Workspace data) {
        long by = call.integer(3);
        long sum = StringCommands.sum(field(call, data), by, "ERR hash value is not an integer");
        setField(call, data, Long.toString(sum).getBytes(US_ASCII));
        return Reply.of(sum);
    }

    static Reply incrementByFloat(Invocation call, Workspace data) {
        LongDouble by = LongDouble.parse(call.argument(3), StringCommands.NOT_A_FLOAT, data);
        if (by == null) {
            throw new ReplyException("ERR value is NaN or Infinity");
        }
        byte[] before = field(call, data);
        byte[] sum = LongDouble.add(
                before == null ? LongDouble.ZERO : LongDouble.parse(before, "ERR hash value is not a float", data),
                by,
                data);
        setField(call, data, sum);
        return Reply.of(sum);
    }

    private static byte @Nullable [] field(Invocation call, Workspace data) {
        return data.entries(call.key(), HASH).get(call.argument(2));
    }

    private static void setField(Invocation call, Workspace data, byte[] value) {
        NavigableMap<byte[], Optional<byte[]>> change = Entries.newChanges();
        change.put(call.argument(2), Optional.of(value));
        data.update(call.key(), data.entries(call.key(), HASH).with(change), HASH);
    }
}
