package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.RedisProgram;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.resp.Programs.Failed;
import io.kvcluster.node.rpc.resp.Programs.Replies;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs one command or an EXEC: as one transaction if it fits, and otherwise on a snapshot, or in parts where that is allowed. */
final class KeyRequests {
    /** For replies that are collected from several requests. */
    static final int COLLECTED_BYTES = 16 << 20;

    private static final Set<Reason> LIMITS = EnumSet.of(Reason.TXN_TOO_LARGE, Reason.INVALID_OPERATION);

    private static final Outcome REPLY_TOO_LARGE = new Outcome.NotApplied(
            Reason.BATCH_TOO_LARGE,
            false,
            "the reply has more than the limit of " + COLLECTED_BYTES + " bytes; use fewer keys");

    private final RespServices services;
    private final Programs programs;
    private final Scheduler loop;

    KeyRequests(RespServices services, Programs programs, Scheduler loop) {
        this.services = services;
        this.programs = programs;
        this.loop = loop;
    }

    /** @param memory holds the replies of the parts */
    void run(Client client, Invocation call, MemoryLease memory, Consumer<Response> done) {
        programs.run(client, List.of(call), List.of(), result -> {
            switch (result) {
                case Replies replies -> done.accept(Response.of(replies.each().getFirst()));
                case Failed failed
                when call.keys().size() > 1 && call.command().has(RedisCommand.Trait.SPLITTABLE) ->
                    split(client, call, failed, memory, done);
                case Failed failed -> done.accept(error(call.command().name(), failed));
            }
        });
    }

    private void split(Client client, Invocation call, Failed failed, MemoryLease memory, Consumer<Response> done) {
        String name = call.command().name();
        if (!failed.is(Reason.TXN_TOO_LARGE)) {
            done.accept(error(name, failed));
        } else if (call.use().writes() && !services.settings().splitLargeTransactions()) {
            done.accept(needsSplit(name, failed));
        } else if (call.command().keys() == RedisCommand.Keys.PAIRS) {
            inParts(name, client, List.of(call), memory, List::getFirst, done);
        } else if (client.access().check(client.program(List.of(call)).uses()) instanceof Outcome.NotApplied denial) {
            done.accept(Errors.encode(denial));
        } else if (call.use().writes()) {
            keyByKey(client, call, memory, done);
        } else {
            readAtOneInstant(client, call, memory, done);
        }
    }

    private Response needsSplit(String command, Failed tooLarge) {
        return error(command, new Failed(tooLarge.failure(), true));
    }

    /** Counts a failure that Redis would not have had. */
    private Response error(String command, Failed failed) {
        if (failed.failure() instanceof Outcome.NotApplied refused) {
            if (failed.splitWouldHelp()) {
                String message = refused.message()
                        + "; set spec.resp.splitLargeTransactions to run it in parts, which are not atomic together";
                services.recordRefusal(command, Refusals.Cause.SPLIT_LARGE_TRANSACTIONS, message);
                return Errors.encode(new Outcome.NotApplied(refused.reason(), refused.retryable(), message));
            }
            if (LIMITS.contains(refused.reason())) {
                services.recordRefusal(command, Refusals.Cause.LIMIT, refused.message());
            }
        }
        return Errors.encode(failed.failure());
    }

    void exec(
            Client client,
            List<Invocation> commands,
            List<Transaction.Condition> watched,
            MemoryLease memory,
            Consumer<Response> done) {
        programs.run(client, commands, watched, result -> {
            switch (result) {
                case Replies replies -> done.accept(Response.of(Invocation.joinArray(replies.each(), 0)));
                case Failed failed
                when failed.is(Reason.CONDITION_FAILED) -> done.accept(client.encode(Reply.NIL_ARRAY));
                case Failed failed
                when failed.is(Reason.TXN_TOO_LARGE) && watched.isEmpty() ->
                    splitExec(client, commands, failed, memory, done);
                case Failed failed -> done.accept(error("exec", failed));
            }
        });
    }

    private void splitExec(
            Client client, List<Invocation> commands, Failed tooLarge, MemoryLease memory, Consumer<Response> done) {
        if (services.settings().splitLargeTransactions()) {
            inParts("exec", client, commands, memory, replies -> Invocation.joinArray(replies, 0), done);
        } else {
            done.accept(needsSplit("exec", tooLarge));
        }
    }

    private void readAtOneInstant(Client client, Invocation call, MemoryLease memory, Consumer<Response> done) {
        MemoryLease values = services.admission().newLease();
        Snapshot snapshot =
                programs.snapshot(client, client.program(List.of(call)).uses(), COLLECTED_BYTES, values);
        snapshot.read(ofRead -> {
            values.close(); // The replies are charged twice, which covers first the values and then the joined reply.
            List<Invocation> pieces = call.split();
            Collected collected = new Collected(pieces.size(), memory);
            long nowMillis = services.cluster().nowMillis();
            Outcome failure = ofRead != null && new Failed(ofRead).is(Reason.TXN_TOO_LARGE) ? REPLY_TOO_LARGE : ofRead;
            for (int i = 0; i < pieces.size() && failure == null; i++) {
                Response reply = Programs.evaluateRead(client, pieces.get(i), snapshot.stored, nowMillis);
                failure = collected.add(i, new Replies(List.of(reply.bytes())), false);
            }
            snapshot.stored.clear();
            done.accept(
                    failure == null
                            ? Response.of(call.join(collected.replies))
                            : error(call.command().name(), new Failed(failure, snapshot.keptChanging())));
        });
    }

    private void keyByKey(Client client, Invocation call, MemoryLease memory, Consumer<Response> done) {
        List<Invocation> pieces = call.split();
        Collected collected = new Collected(pieces.size(), memory);
        Parallel.run(
                pieces.size(),
                (i, ended) -> programs.run(
                        client,
                        List.of(pieces.get(i)),
                        List.of(),
                        result -> ended.accept(collected.add(i, result, true))),
                failure -> done.accept(
                        failure == null ? Response.of(call.join(collected.replies)) : collected.error(failure)));
    }

    /** <b>Must</b>: whatever can be checked is checked before the first part. */
    private void inParts(
            String name,
            Client client,
            List<Invocation> commands,
            MemoryLease memory,
            Function<List<byte[]>, byte[]> reply,
            Consumer<Response> done) {
        List<Invocation> pieces =
                commands.stream().flatMap(command -> command.split().stream()).toList();
        for (Invocation piece : pieces) {
            RedisProgram alone = client.program(List.of(piece));
            String excess = alone.excess(Set.of());
            Outcome obstacle =
                    excess != null ? Programs.tooLarge(excess) : client.access().check(alone.uses());
            if (obstacle != null) {
                done.accept(error(name, new Failed(obstacle)));
                return;
            }
        }
        Collected collected = new Collected(pieces.size(), memory);
        runPart(client, pieces, 0, Limits.TXN_KEYS, collected, failure -> {
            if (failure != null) {
                done.accept(collected.error(failure));
                return;
            }
            List<byte[]> replies = new ArrayList<>();
            int first = 0;
            for (Invocation command : commands) {
                int count = command.split().size();
                replies.add(command.join(collected.replies.subList(first, first + count)));
                first += count;
            }
            done.accept(Response.of(reply.apply(replies)));
        });
    }

    /** Runs the pieces from {@code first} on, and halves a part that is too large. */
    private void runPart(
            Client client,
            List<Invocation> pieces,
            int first,
            int maxPieces,
            Collected collected,
            Consumer<@Nullable Outcome> done) {
        List<Invocation> part = pieces.subList(first, Math.min(pieces.size(), first + maxPieces));
        programs.run(
                client,
                part,
                List.of(),
                result -> loop.post(() -> {
                    if (result instanceof Failed failed && failed.is(Reason.TXN_TOO_LARGE) && part.size() > 1) {
                        runPart(client, pieces, first, part.size() / 2, collected, done);
                        return;
                    }
                    Outcome failure = collected.add(
                            first,
                            result,
                            part.stream().anyMatch(piece -> piece.use().writes()));
                    if (failure != null || first + part.size() == pieces.size()) {
                        done.accept(failure);
                    } else {
                        runPart(
                                client,
                                pieces,
                                first + part.size(),
                                Math.min(2 * maxPieces, Limits.TXN_KEYS),
                                collected,
                                done);
                    }
                }));
    }

    /** The replies of a command's pieces. */
    private final class Collected {
        private static final int REPLY_BYTES = 32;

        final List<byte[]> replies;
        private final MemoryLease memory;
        private long bytes;
        private boolean wrote;

        Collected(int pieces, MemoryLease memory) {
            this.replies = Arrays.asList(new byte[pieces][]);
            this.memory = memory;
        }

        /** Returns the reason to stop, or null. */
        @Nullable Outcome add(int first, Programs.Result result, boolean writes) {
            if (!(result instanceof Replies(List<byte[]> each))) {
                return ((Failed) result).failure();
            }
            wrote |= writes;
            long added = 0;
            for (int i = 0; i < each.size(); i++) {
                replies.set(first + i, each.get(i));
                added += REPLY_BYTES + each.get(i).length;
            }
            bytes += added;
            if (bytes > COLLECTED_BYTES) {
                return REPLY_TOO_LARGE;
            }
            return !loop.isClosed() && memory.tryExtend(2 * added) ? null : ResponseMemory.FULL;
        }

        /** <b>Must</b>: a command that was applied in part has an unknown outcome. */
        Response error(Outcome failure) {
            return Errors.encode(wrote ? Errors.partlyApplied(failure) : failure);
        }
    }
}
