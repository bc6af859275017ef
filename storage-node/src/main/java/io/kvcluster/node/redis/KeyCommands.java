package io.kvcluster.node.redis;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.TxnEvaluator.Value;
import java.util.HashSet;
import java.util.Set;

/** The commands on keys of any type. */
final class KeyCommands {
    private KeyCommands() {}

    static Reply delete(Invocation call, Workspace data) {
        int deleted = 0;
        for (Key key : call.keys()) {
            if (data.find(key) != null) {
                data.delete(key);
                deleted++;
            }
        }
        return Reply.of(deleted);
    }

    static Reply exists(Invocation call, Workspace data) {
        return Reply.of(
                call.keys().stream().filter(key -> data.find(key) != null).count());
    }

    static Reply type(Invocation call, Workspace data) {
        Value value = data.find(call.key());
        return new Reply.Status(value == null ? "none" : value.type().text());
    }

    /** The stored bytes of the key and its value on one replica. */
    static Reply memoryUsage(Invocation call, Workspace data) {
        if (call.size() != 3 && (call.size() != 5 || !call.word(3).equals("samples") || call.integer(4) < 0)) {
            throw ReplyException.syntax();
        }
        Value value = data.find(call.key());
        return value == null ? Reply.NIL : Reply.of((long) call.key().bytes().length + value.bytes().length);
    }

    static Reply rename(Invocation call, Workspace data) {
        move(call, data, true);
        return Reply.OK;
    }

    static Reply renameIfAbsent(Invocation call, Workspace data) {
        return Reply.of(move(call, data, false));
    }

    private static boolean move(Invocation call, Workspace data, boolean overwrite) {
        Value value = data.find(call.key());
        Key target = call.keys().getLast();
        if (value == null) {
            throw new ReplyException("ERR no such key");
        }
        if (target.equals(call.key()) || (!overwrite && data.find(target) != null)) {
            return false;
        }
        data.delete(call.key());
        data.put(target, value.bytes(), value.type(), value.expiresAtMillis());
        return true;
    }

    static RedisCommand.Handler expire(Timing timing) {
        return (call, data) -> {
            Set<String> conditions = conditions(call);
            long expiry = timing.toUnixMillis(call, call.integer(2), data.nowMillis);
            Value value = data.find(call.key());
            if (value == null
                    || !conditions.stream().allMatch(condition -> holds(condition, value.expiresAtMillis(), expiry))) {
                return Reply.of(false);
            }
            data.put(call.key(), value.bytes(), value.type(), Math.max(1, expiry));
            return Reply.of(true);
        };
    }

    private static Set<String> conditions(Invocation call) {
        Set<String> conditions = new HashSet<>();
        for (int i = 3; i < call.size(); i++) {
            if (!Set.of("nx", "xx", "gt", "lt").contains(call.word(i))) {
                throw new ReplyException("ERR Unsupported option " + Invocation.quote(call.argument(i)));
            }
            conditions.add(call.word(i));
        }
        if (conditions.contains("nx") && conditions.size() > 1) {
            throw new ReplyException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (conditions.contains("gt") && conditions.contains("lt")) {
            throw new ReplyException("ERR GT and LT options at the same time are not compatible");
        }
        return conditions;
    }

    /** @param current 0 for no expiry, which counts as the latest */
    private static boolean holds(String condition, long current, long wanted) {
        return switch (condition) {
            case "nx" -> current == 0;
            case "xx" -> current != 0;
            case "gt" -> current != 0 && wanted > current;
            default -> current == 0 || wanted < current;
        };
    }

    static Reply persist(Invocation call, Workspace data) {
        Value value = data.find(call.key());
        if (value == null || value.expiresAtMillis() == 0) {
            return Reply.of(false);
        }
        data.put(call.key(), value.bytes(), value.type(), 0);
        return Reply.of(true);
    }

    static RedisCommand.Handler expiry(Timing timing) {
        return (call, data) -> {
            Value value = data.find(call.key());
            if (value == null) {
                return Reply.of(-2);
            }
            return Reply.of(
                    value.expiresAtMillis() == 0 ? -1 : timing.fromUnixMillis(value.expiresAtMillis(), data.nowMillis));
        };
    }
}
