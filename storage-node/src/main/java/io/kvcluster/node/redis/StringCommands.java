package io.kvcluster.node.redis;

import static io.kvcluster.node.command.ValueType.STRING;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.math.LongMath;
import com.google.common.primitives.Bytes;
import io.kvcluster.node.command.TxnEvaluator.Value;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands on strings and counters. */
final class StringCommands {
    static final String NOT_A_FLOAT = "ERR value is not a valid float";

    private static final byte[] EMPTY = {};

    private StringCommands() {}

    static Reply get(Invocation call, Workspace data) {
        return Reply.of(data.string(call.key()));
    }

    static Reply set(Invocation call, Workspace data) {
        SetOptions options = SetOptions.ofSet(call);
        long expiry = options.expiresAtMillis(data.nowMillis);
        Reply old = options.returnsOld() ? get(call, data) : Reply.NIL;
        Value before = data.find(call.key());
        if (!options.allows(before != null)) {
            return old;
        }
        data.put(
                call.key(),
                options.value(),
                STRING,
                options.keepsTtl() && before != null ? before.expiresAtMillis() : expiry);
        return options.returnsOld() ? old : Reply.OK;
    }

    static Reply getAndSet(Invocation call, Workspace data) {
        Reply old = get(call, data);
        data.put(call.key(), call.argument(2), STRING, 0);
        return old;
    }

    static Reply getAndDelete(Invocation call, Workspace data) {
        byte[] old = data.string(call.key());
        if (old != null) {
            data.delete(call.key());
        }
        return Reply.of(old);
    }

    static Reply getAndExpire(Invocation call, Workspace data) {
        SetOptions options = SetOptions.ofGetEx(call);
        Value value = data.find(call.key(), STRING);
        if (value == null) {
            return Reply.NIL;
        }
        long expiry = options.expiresAtMillis(data.nowMillis);
        if (options.mentionsLifetime() && expiry != value.expiresAtMillis()) {
            data.put(call.key(), value.bytes(), STRING, expiry);
        }
        return Reply.of(value.bytes());
    }

    static Reply getMany(Invocation call, Workspace data) {
        return Reply.array(call.keys().stream()
                .map(key -> Optional.ofNullable(data.find(key))
                        .filter(value -> value.type() == STRING)
                        .map(value -> Reply.of(value.bytes()))
                        .orElse(Reply.NIL))
                .toList());
    }

    static Reply setMany(Invocation call, Workspace data) {
        requirePairs(call);
        for (int i = 0; i < call.keys().size(); i++) {
            data.put(call.keys().get(i), call.argument(2 * i + 2), STRING, 0);
        }
        return Reply.OK;
    }

    static Reply setIfAbsent(Invocation call, Workspace data) {
        requirePairs(call);
        boolean absent = call.keys().stream().allMatch(key -> data.find(key) == null);
        if (absent) {
            setMany(call, data);
        }
        return Reply.of(absent);
    }

    private static void requirePairs(Invocation call) {
        if (call.size() % 2 == 0) {
            throw ReplyException.arity(call.command().name());
        }
    }

    static Reply append(Invocation call, Workspace data) {
        byte[] longer = Bytes.concat(orEmpty(call, data), call.argument(2));
        data.update(call.key(), longer, STRING);
        return Reply.of(longer.length);
    }

    static Reply length(Invocation call, Workspace data) {
        return Reply.of(orEmpty(call, data).length);
    }

    static Reply getRange(Invocation call, Workspace data) {
        long start = call.integer(2);
        long end = call.integer(3);
        byte[] value = orEmpty(call, data);
        long first = Math.max(0, start < 0 ? value.length + start : start);
        long last = Math.min(value.length - 1L, Math.max(0, end < 0 ? value.length + end : end));
        boolean empty = first > last || (start < 0 && start > end);
        return Reply.of(empty ? EMPTY : Arrays.copyOfRange(value, (int) first, (int) last + 1));
    }

    static Reply setRange(Invocation call, Workspace data) {
        long offset = call.integer(2);
        if (offset < 0) {
            throw new ReplyException("ERR offset is out of range");
        }
        byte[] value = orEmpty(call, data);
        byte[] patch = call.argument(3);
        if (patch.length > 0) {
            Workspace.checkSize(STRING, LongMath.saturatedAdd(offset, patch.length));
            value = Arrays.copyOf(value, Math.max(value.length, (int) offset + patch.length));
            System.arraycopy(patch, 0, value, (int) offset, patch.length);
            data.update(call.key(), value, STRING);
        }
        return Reply.of(value.length);
    }

    static Reply increment(Invocation call, Workspace data) {
        return add(call, data, call.size() == 2 ? 1 : call.integer(2));
    }

    static Reply decrement(Invocation call, Workspace data) {
        long by = call.size() == 2 ? 1 : call.integer(2);
        if (by == Long.MIN_VALUE) {
            throw new ReplyException("ERR decrement would overflow");
        }
        return add(call, data, -by);
    }

    private static Reply add(Invocation call, Workspace data, long by) {
        long sum = sum(data.string(call.key()), by, Invocation.NOT_AN_INTEGER);
        data.update(call.key(), Long.toString(sum).getBytes(US_ASCII), STRING);
        return Reply.of(sum);
    }

    /** @param error the reply if the counter is not an integer */
    static long sum(byte @Nullable [] counter, long by, String error) {
        try {
            return Math.addExact(counter == null ? 0 : Invocation.integer(counter, error), by);
        } catch (ArithmeticException overflow) {
            throw new ReplyException("ERR increment or decrement would overflow");
        }
    }

    static Reply incrementByFloat(Invocation call, Workspace data) {
        byte[] before = data.string(call.key());
        byte[] sum = LongDouble.add(
                before == null ? LongDouble.ZERO : LongDouble.parse(before, NOT_A_FLOAT, data),
                LongDouble.parse(call.argument(2), NOT_A_FLOAT, data),
                data);
        data.update(call.key(), sum, STRING);
        return Reply.of(sum);
    }

    private static byte[] orEmpty(Invocation call, Workspace data) {
        byte[] value = data.string(call.key());
        return value == null ? EMPTY : value;
    }
}
