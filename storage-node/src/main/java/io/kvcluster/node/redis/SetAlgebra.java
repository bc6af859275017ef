package io.kvcluster.node.redis;

import static io.kvcluster.node.command.ValueType.SET;

import io.kvcluster.node.command.Entries;
import io.kvcluster.node.command.Key;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The union, intersection and difference of sets. */
enum SetAlgebra {
    UNION,
    INTER,
    DIFF;

    String command() {
        return "s" + name().toLowerCase(Locale.ROOT);
    }

    Reply members(Invocation call, Workspace data) {
        Entries result = combine(call.keys(), data);
        return Reply.many(Reply.Shape.SET, result.size(), i -> Reply.of(result.name(i)));
    }

    Reply store(Invocation call, Workspace data) {
        Entries result = combine(call.keys().subList(1, call.keys().size()), data);
        if (result.size() > 0) {
            data.put(call.key(), result.bytes(), SET, 0);
        } else if (data.find(call.key()) != null) {
            data.delete(call.key());
        }
        return Reply.of(result.size());
    }

    private Entries combine(List<Key> keys, Workspace data) {
        // A repetition changes the result only if the first set is subtracted from itself.
        List<Entries> sets =
                keys.stream().distinct().map(key -> data.entries(key, SET)).toList();
        return this == DIFF && keys.lastIndexOf(keys.getFirst()) > 0 ? Entries.empty(SET) : combineAll(sets, data);
    }

    /** Halves the list, so that no member is copied more than seven times. */
    private Entries combineAll(List<Entries> sets, Workspace data) {
        if (sets.size() == 1) {
            return sets.getFirst();
        }
        int half = this == DIFF ? 1 : sets.size() / 2;
        Entries left = combineAll(sets.subList(0, half), data);
        Entries right = (this == DIFF ? UNION : this).combineAll(sets.subList(half, sets.size()), data);
        data.addWork((long) left.bytes().length + right.bytes().length);
        return merge(left, right);
    }

    private Entries merge(Entries left, Entries right) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int l = 0, r = 0; l < left.size() || r < right.size(); ) {
            int order =
                    l == left.size() ? 1 : r == right.size() ? -1 : Arrays.compareUnsigned(left.name(l), right.name(r));
            if (this == UNION || (this == INTER ? order == 0 : order < 0)) {
                Entries.write(out, order <= 0 ? left.name(l) : right.name(r), null);
            }
            l += order <= 0 ? 1 : 0;
            r += order >= 0 ? 1 : 0;
        }
        return new Entries(SET, out.toByteArray());
    }
}
