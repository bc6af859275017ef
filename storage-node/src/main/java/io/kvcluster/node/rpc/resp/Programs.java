package io.kvcluster.node.rpc.resp;

import com.google.common.collect.ImmutableSet;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.redis.Discovery;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.Notes;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.RedisProgram;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs commands atomically, by the cheapest kind of request that is linearizable. */
final class Programs {
    /** The replies of all commands, or the failure of them all. */
    sealed interface Result {}

    record Replies(List<byte[]> each) implements Result {}

    /** @param splitWouldHelp whether it would have succeeded with {@code spec.resp.splitLargeTransactions} */
    record Failed(Outcome failure, boolean splitWouldHelp) implements Result {
        Failed(Outcome failure) {
            this(failure, false);
        }

        boolean is(Reason reason) {
            return failure instanceof Outcome.NotApplied refused && refused.reason() == reason;
        }
    }

    private static final Result OK = new Replies(List.of(Reply.OK.encode(false)));

    /** A run that starts later would probably have an unknown outcome. */
    static final long LAST_RUN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final RespServices services;
    private final Scheduler loop;
    private final Submitter submitter;
    private final ScriptRequests scripts;
    private final Reruns reruns;

    Programs(RespServices services, Scheduler loop, Submitter submitter, ScriptRequests scripts, Listings listings) {
        this.services = services;
        this.loop = loop;
        this.submitter = submitter;
        this.scripts = scripts;
        this.reruns = new Reruns(services, submitter, listings);
    }

    static Outcome.NotApplied tooLarge(String excess) {
        return new Outcome.NotApplied(Reason.TXN_TOO_LARGE, false, "the transaction has " + excess);
    }

    /**
     * @param watched if one does not hold, the reason of the failure is CONDITION_FAILED
     * @param done may run before this method returns
     */
    void run(Client client, List<Invocation> commands, List<Transaction.Condition> watched, Consumer<Result> done) {
        if (scripts.areRevoked(client, commands)) {
            done.accept(new Failed(ScriptRequests.REVOKED));
            return;
        }
        long deadlineNanos = services.newDeadline();
        scripts.resolve(commands, resolved -> {
            RedisProgram program = client.program(resolved);
            if (!program.hasScripts()) {
                new Run(client, watched, deadlineNanos, done).start(program);
                return;
            }
            Consumer<Result> ended = result -> {
                if (result instanceof Replies(List<byte[]> each)) {
                    scripts.forgetInvalid(resolved, each);
                }
                done.accept(result);
            };
            new Run(client, watched, deadlineNanos, ended)
                    .start(program.with(Discovery.of(services.identifiers().newNumber())));
        });
    }

    /** See {@link OrderedReads#start}. */
    void readInOrder(Client client, List<Invocation> reads, Consumer<List<Response>> done) {
        new OrderedReads(services, submitter, client, reads).start(done);
    }

    Snapshot snapshot(Client client, Map<Key, Program.Use> uses, int maxValueBytes, MemoryLease memory) {
        return new Snapshot(services, submitter, loop, client, uses, maxValueBytes, memory);
    }

    /** Computes the reply of a command that only reads, and is no script. */
    static Response evaluateRead(Client client, Invocation read, Map<Key, TxnEvaluator.Value> stored, long nowMillis) {
        return switch (client.program(List.of(read)).run(stored, nowMillis, () -> false)) {
            case TxnEvaluator.Failed(Outcome.NotApplied error) -> Errors.encode(error);
            case TxnEvaluator.Succeeded succeeded ->
                Response.of(succeeded.results().getFirst().value());
        };
    }

    private final class Run {
        private final Client client;
        private final List<Transaction.Condition> watched;
        private final Set<Key> watchedKeys;
        private final Consumer<Result> done;
        private final long deadlineNanos;
        private @Nullable MemoryLease memory;

        /** The key whose {@link ScriptTurns turn} it has. */
        private @Nullable Key turn;

        /** A key that a run has discovered was outdated in the next one. */
        private boolean contended;

        Run(Client client, List<Transaction.Condition> watched, long deadlineNanos, Consumer<Result> done) {
            this.client = client;
            this.watched = watched;
            this.watchedKeys = watched.isEmpty()
                    ? Set.of()
                    : watched.stream().map(Transaction.Condition::key).collect(ImmutableSet.toImmutableSet());
            this.deadlineNanos = deadlineNanos;
            this.done = done;
        }

        private MemoryLease memory() {
            memory = memory == null ? services.admission().newLease() : memory;
            return memory;
        }

        private void finish(Result result) {
            if (turn != null) {
                services.turns().release(turn);
            }
            if (memory != null) {
                memory.close();
            }
            done.accept(result);
        }

        private void fail(Outcome failure) {
            finish(new Failed(failure));
        }

        void start(RedisProgram program) {
            String excess = program.excess(watchedKeys);
            if (excess != null) {
                fail(tooLarge(excess));
            } else if (program.uses().isEmpty() || program.commands().stream().allMatch(Invocation::needsSource)) {
                runWithoutData(program);
            } else if (program.hasScripts()) {
                transactInTurn(program);
            } else if (program.uses().size() > 1 || !watched.isEmpty()) {
                transact(program);
            } else if (!program.writes()) {
                readFirst(program);
            } else if (program.commands().stream()
                    .allMatch(each -> !each.use().writes() || each.command().has(RedisCommand.Trait.IGNORES_ABSENT))) {
                // A cache miss then promotes no key.
                Outcome.NotApplied denial = client.access().check(program.uses());
                denial = denial == null
                        ? services.cluster().writeRestriction(firstKey(program).bytes())
                        : denial;
                if (denial == null) {
                    readFirst(program);
                } else {
                    fail(denial);
                }
            } else {
                putOrTransact(program);
            }
        }

        private static Key firstKey(RedisProgram program) {
            return program.uses().keySet().iterator().next();
        }

        private void runWithoutData(RedisProgram program) {
            if (watched.isEmpty()) {
                evaluate(program, Map.of());
                return;
            }
            submit(
                    new Transaction(
                            watched,
                            List.of(new Transaction.Get(watched.getFirst().key()))),
                    outcome -> {
                        if (outcome instanceof Outcome.Committed) {
                            evaluate(program, Map.of());
                        } else {
                            onFailure(program, outcome);
                        }
                    });
        }

        private void evaluate(RedisProgram program, Map<Key, TxnEvaluator.Value> stored) {
            long nowMillis = services.cluster().nowMillis();
            if (program.hasScripts()) {
                scripts.onThread(
                        deadlineNanos,
                        cancelled -> program.run(stored, nowMillis, cancelled),
                        evaluation -> onEvaluated(program, evaluation),
                        this::fail);
            } else {
                onEvaluated(program, program.run(stored, nowMillis, () -> false));
            }
        }

        private void readFirst(RedisProgram program) {
            Key key = firstKey(program);
            submitter.read(client, key, deadlineNanos, outcome -> {
                if (!(outcome instanceof Outcome.Read read)) {
                    fail(outcome);
                    return;
                }
                TxnEvaluator.Value live = Snapshot.valueOf(read);
                if (live != null && program.writes()) {
                    transact(program);
                } else {
                    evaluate(program, live == null ? Map.of() : Map.of(key, live));
                }
            });
        }

        /** A put at quorum does not promote its key. */
        private void putOrTransact(RedisProgram program) {
            Command.Put put;
            try {
                put = program.commands().size() > 1
                        ? null
                        : program.commands()
                                .getFirst()
                                .asPut(
                                        services.cluster().nowMillis(),
                                        Submitter.request(ConsistencyLevel.QUORUM, deadlineNanos));
            } catch (ReplyException invalid) {
                finish(new Replies(List.of(invalid.reply().encode(client.resp3()))));
                return;
            }
            if (put == null) {
                transact(program);
            } else {
                submitter.plainWrites(client).put(put, failure -> finish(failure == null ? OK : new Failed(failure)));
            }
        }

        private void transactInTurn(RedisProgram program) {
            Key key = firstKey(program);
            if (turn == null && (contended || services.turns().isTaken(key))) {
                turn = key;
                services.turns().acquire(key, () -> loop.post(() -> transactInTurn(program)));
            } else if (deadlineNanos - services.clock().nanos() < LAST_RUN_NANOS) {
                fail(new Outcome.NotApplied(
                        Reason.TIMEOUT,
                        true,
                        "the script's undeclared keys kept changing until the deadline; pass them in KEYS"));
            } else {
                transact(program);
            }
        }

        private void transact(RedisProgram program) {
            Transaction.Idempotency request = services.identifiers().acquire();
            submit(new Transaction(watched, List.of(new Transaction.Call(program))).with(request), outcome -> {
                services.identifiers().release(request);
                if (outcome instanceof Outcome.Committed committed) {
                    onResults(program, committed.results());
                } else {
                    onFailure(program, outcome);
                }
            });
        }

        private void submit(Transaction txn, Consumer<Outcome> then) {
            submitter.submit(
                    client, new Command.Txn(txn, Submitter.request(ConsistencyLevel.STRONG, deadlineNanos)), then);
        }

        private void onFailure(RedisProgram program, Outcome outcome) {
            Failed failed = new Failed(outcome);
            if (!program.writes() && (failed.is(Reason.READ_ONLY) || failed.is(Reason.MULTI_WRITER_KEY))) {
                readWithoutTransaction(program);
            } else {
                finish(failed);
            }
        }

        /** For keys that a link writes. */
        private void readWithoutTransaction(RedisProgram program) {
            Map<Key, Program.Use> uses = new LinkedHashMap<>(program.uses());
            watchedKeys.forEach(key -> uses.putIfAbsent(key, Program.Use.INSPECT));
            Snapshot snapshot = snapshot(client, uses, Limits.TXN_BYTES, memory());
            snapshot.read(failure -> {
                Outcome error = failure == null
                        ? TxnEvaluator.checkConditions(watched, snapshot.stored, snapshot::latestHlc)
                        : failure;
                if (error == null) {
                    evaluate(program, snapshot.stored);
                } else {
                    fail(error);
                }
            });
        }

        private void onEvaluated(RedisProgram program, TxnEvaluator.Evaluation evaluation) {
            switch (evaluation) {
                case TxnEvaluator.Failed(Outcome.NotApplied error) -> fail(error);
                case TxnEvaluator.Succeeded succeeded -> onResults(program, succeeded.results());
            }
        }

        private void onResults(RedisProgram program, List<Transaction.Result> results) {
            if (!program.hasScripts()) {
                finish(replies(results));
                return;
            }
            Notes notes = Notes.of(results);
            if (!notes.isComplete()) {
                contended |= !notes.unused.isEmpty();
                reruns.prepare(
                        new Reruns.Last(client, program, notes, watchedKeys, memory()), this::start, this::finish);
                return;
            }
            notes.unsupported.forEach(name -> services.recordRefusal(name, Refusals.Cause.UNSUPPORTED, ""));
            if (notes.limit != null) {
                services.recordRefusal("eval", Refusals.Cause.LIMIT, notes.limit);
            }
            List<Key> deferred = List.copyOf(notes.deleted);
            Parallel.run(
                    deferred.size(),
                    Parallel.WIDE,
                    (i, ended) -> submitter.delete(client, deferred.get(i), false, ended),
                    failure -> finish(
                            failure == null
                                    ? replies(results.subList(
                                            0, program.commands().size()))
                                    : new Failed(Errors.partlyApplied(failure))));
        }

        private static Replies replies(List<Transaction.Result> results) {
            return new Replies(results.stream().map(Transaction.Result::value).toList());
        }
    }
}
