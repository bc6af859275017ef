package io.kvcluster.node.redis;

import static io.kvcluster.node.command.ValueType.SET;

import io.kvcluster.node.command.Entries;
import java.io.ByteArrayOutputStream;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The commands on sets. */
final class SetCommands {
    private static final String INVALID_COUNT = "ERR value is out of range, must be positive";

    private SetCommands() {}

    static Reply add(Invocation call, Workspace data) {
        Entries set = data.entries(call.key(), SET);
        NavigableMap<byte[], Optional<byte[]>> added = Entries.newChanges();
        call.arguments().stream()
                .skip(2)
                .filter(member -> !set.contains(member))
                .forEach(member -> added.put(member, Optional.of(member)));
        if (!added.isEmpty()) {
            data.update(call.key(), set.with(added), SET);
        }
        return Reply.of(added.size());
    }

    static Reply containsEach(Invocation call, Workspace data) {
        Entries set = data.entries(call.key(), SET);
        return Reply.many(Reply.Shape.ARRAY, call.size() - 2, i -> Reply.of(set.contains(call.argument(i + 2))));
    }

    static Reply pop(Invocation call, Workspace data) {
        if (call.size() > 3) {
            throw ReplyException.syntax();
        }
        long wanted = call.size() == 2 ? 1 : Invocation.integer(call.argument(2), INVALID_COUNT);
        if (wanted < 0) {
            throw new ReplyException(INVALID_COUNT);
        }
        Entries set = data.entries(call.key(), SET);
        data.addWork(set.bytes().length);
        int[] popped = new int[(int) Math.min(wanted, set.size())];
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        RandomGenerator random = data.random();
        int count = 0;
        for (int i = 0; i < set.size(); i++) {
            // Selection sampling: each subset is equally likely.
            if (random.nextInt(set.size() - i) < popped.length - count) {
                popped[count++] = i;
            } else {
                Entries.write(kept, set.name(i), null);
            }
        }
        if (count > 0) {
            data.update(call.key(), kept.toByteArray(), SET);
        }
        if (call.size() == 2) {
            return count == 0 ? Reply.NIL : Reply.of(set.name(popped[0]));
        }
        return Reply.many(Reply.Shape.SET, count, i -> Reply.of(set.name(popped[i])));
    }
}
