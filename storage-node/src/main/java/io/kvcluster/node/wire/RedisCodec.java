package io.kvcluster.node.wire;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Discovery;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisProgram;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.proto.redis.RedisArguments;
import io.kvcluster.proto.redis.RedisCall;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the Redis commands of a transaction to and from their message between nodes. */
final class RedisCodec {
    private RedisCodec() {}

    static RedisCall encode(Program program) {
        Discovery discovery = ((RedisProgram) program).discovery();
        RedisCall.Builder call = identity(program).setSeed(discovery.seed()).setTimeMillis(discovery.timeMillis());
        discovery.deferred().forEach((key, present) -> {
            if (present) {
                call.addDeferredPresent(RequestCodec.wrap(key.bytes()));
            } else {
                call.addDeferredAbsent(RequestCodec.wrap(key.bytes()));
            }
        });
        discovery
                .listings()
                .forEach((pattern, keys) -> call.addListingsBuilder()
                        .setPattern(ByteString.copyFrom(pattern, StandardCharsets.ISO_8859_1))
                        .addAllKeys(Lists.transform(keys, key -> RequestCodec.wrap(key.bytes()))));
        return call.build();
    }

    /** The part that all releases know, and that therefore identifies the request in its receipt. */
    static RedisCall.Builder identity(Program program) {
        RedisProgram redis = (RedisProgram) program;
        RedisCall.Builder call =
                RedisCall.newBuilder().setDatabase(redis.database().number()).setResp3(redis.isResp3());
        for (Invocation command : redis.commands()) {
            RedisArguments.Builder arguments = RedisArguments.newBuilder();
            command.arguments().forEach(argument -> arguments.addArguments(RequestCodec.wrap(argument)));
            call.addCommands(arguments);
        }
        redis.discovery().keys().forEach(key -> call.addDiscoveredKeys(RequestCodec.wrap(key.bytes())));
        return call;
    }

    private static Discovery discovery(RedisCall call) {
        Map<Key, Boolean> deferred = new HashMap<>();
        keys(call.getDeferredPresentList()).forEach(key -> deferred.put(key, true));
        keys(call.getDeferredAbsentList()).forEach(key -> deferred.put(key, false));
        Map<String, List<Key>> listings = new HashMap<>();
        call.getListingsList()
                .forEach(listing -> listings.put(
                        listing.getPattern().toString(StandardCharsets.ISO_8859_1), keys(listing.getKeysList())));
        return new Discovery(
                call.getSeed(), call.getTimeMillis(), keys(call.getDiscoveredKeysList()), deferred, listings);
    }

    private static List<Key> keys(List<ByteString> keys) {
        return keys.stream().map(key -> RequestRules.key(key.toByteArray())).toList();
    }

    /** @throws InvalidRequestException if this release cannot run the commands */
    static Transaction.Call decode(RedisCall call) {
        try {
            Database database = Database.of(call.getDatabase());
            RedisProgram program = new RedisProgram(
                    database,
                    call.getResp3(),
                    call.getCommandsList().stream()
                            .map(command -> Invocation.of(
                                    database,
                                    command.getArgumentsList().stream()
                                            .map(ByteString::toByteArray)
                                            .toList()))
                            .toList(),
                    discovery(call));
            if (program.uses().isEmpty() || !program.fitsTransaction()) {
                throw new ReplyException("ERR the commands have no keys or exceed a limit");
            }
            return new Transaction.Call(program);
        } catch (ReplyException invalid) {
            throw TxnRules.invalid(
                    Reason.INVALID_OPERATION, "redis", invalid.text(), "commands that this release supports");
        }
    }
}
