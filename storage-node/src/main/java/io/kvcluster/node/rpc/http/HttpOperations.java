package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.BatchExecution;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.ValuePageRead;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Submits commands. Methods that return no future block the request's virtual thread until the outcome is available. */
final class HttpOperations {
    /** Extra wait after the deadline. A handler that takes longer has a bug, and the request times out without it. */
    private static final long DEADLINE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Outcome.NotApplied LIST_TIMED_OUT =
            new Outcome.NotApplied(Reason.TIMEOUT, true, "timed out while listing keys");

    /** JSON up to this size is encoded without a reservation. */
    static final int SMALL_JSON_BYTES = 96 * 1024;

    /** The values as strings, the encoder's buffers, and its result. */
    private static final int ENCODING_COPIES = 3;

    private final CommandHandler handler;
    private final Deadlines deadlines;
    private final MemoryBudget budget;

    HttpOperations(CommandHandler handler, Deadlines deadlines, MemoryBudget budget) {
        this.handler = handler;
        this.deadlines = deadlines;
        this.budget = budget;
    }

    HttpOperations withHandler(CommandHandler other) {
        return new HttpOperations(other, deadlines, budget);
    }

    /** Builds a response that contains values. A large one waits for the memory to encode it, and is empty if it gets none. */
    <T> Optional<T> buildResponse(long jsonBytes, Supplier<T> maker) {
        if (jsonBytes <= SMALL_JSON_BYTES) {
            return Optional.of(maker.get());
        }
        MemoryAccount account = budget.account(MemoryUse.JSON);
        if (jsonBytes > account.max()) {
            account.countRefusal();
            return Optional.empty();
        }
        try (MemoryLease lease = account.queue()
                .await(ENCODING_COPIES * jsonBytes, Priority.HIGH, MemoryQueue.waitNanos(Long.MAX_VALUE))) {
            return lease == null ? Optional.empty() : Optional.of(maker.get());
        }
    }

    /** Like {@link #buildResponse}, for a read. */
    HttpReply buildReply(long jsonBytes, Supplier<HttpReply> maker) {
        return buildResponse(jsonBytes, maker).orElseGet(() -> HttpProblems.toResponse(ResponseMemory.full(false)));
    }

    /** @param memory the reservation to which read values are charged */
    Outcome run(Command command, ResponseMemory.Reservation memory) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        handler.handle(command, outcome -> done.complete(reserveReadMemory(outcome, memory)));
        return await(done, command.request().deadlineNanos(), timedOut(command));
    }

    /** Like {@link #run}. The result completes on the request's thread. */
    CompletableFuture<Outcome> start(Command command, HttpCall call) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        handler.handle(command, outcome -> done.complete(reserveReadMemory(outcome, call.memory())));
        return call.thread().resume(done, timeoutNanos(command.request().deadlineNanos()), timedOut(command));
    }

    /** Like {@link #write}. Blocks only if the request has a conditional header. */
    CompletableFuture<Outcome> startWrite(
            HttpCall call, RequestContext context, Function<RequestContext, Command> command) {
        return HttpCondition.hasEntityTags(call.headers())
                ? CompletableFuture.completedFuture(write(call, context, command))
                : start(command.apply(context), call);
    }

    /** Runs a write under the conditional headers of the request. */
    Outcome write(HttpCall call, RequestContext context, Function<RequestContext, Command> command) {
        return HttpCondition.write(call, context, attempt -> run(command.apply(attempt), call.memory()));
    }

    /** @param memory the reservation to which read values are charged */
    List<Outcome> run(List<Command> commands, MemoryLease memory) {
        CompletableFuture<List<Outcome>> done = new CompletableFuture<>();
        BatchExecution.start(handler, commands, memory, done::complete);
        List<Outcome> allLate = commands.stream().map(HttpOperations::timedOut).toList();
        return await(done, commands.getFirst().request().deadlineNanos(), allLate);
    }

    /**
     * Charges read values to the budget on arrival, because they can arrive faster than request threads encode them.
     */
    private static Outcome reserveReadMemory(Outcome outcome, ResponseMemory.Reservation memory) {
        if (outcome instanceof Outcome.Committed committed) {
            long bytes = Outcome.Committed.bytes(committed.results());
            return bytes <= Limits.TXN_SMALL_RESPONSE_BYTES || memory.tryReserve(bytes)
                    ? outcome
                    : ResponseMemory.insteadOfTransaction(committed.version() != 0);
        }
        if (!(outcome instanceof Outcome.Read read)) {
            return outcome;
        }
        return memory.tryReserve(bytes(read)) ? outcome : ResponseMemory.FULL;
    }

    static long bytes(Outcome.Read read) {
        long bytes = 0;
        for (Outcome.Version version : read.siblings()) {
            bytes += version.length();
        }
        return bytes;
    }

    KeyLister.Result list(KeyLister keys, KeyLister.Query request, long deadlineNanos, MemoryLease memory) {
        CompletableFuture<KeyLister.Result> done = new CompletableFuture<>();
        keys.list(
                request,
                result -> done.complete(
                        result instanceof KeyLister.Result.Page page
                                        && !memory.tryAdd(ValuePageRead.sizeOf(page.keys()))
                                ? new KeyLister.Result.Refused(ResponseMemory.FULL)
                                : result));
        return await(done, deadlineNanos, new KeyLister.Result.Refused(LIST_TIMED_OUT));
    }

    KeyFinder.Result find(KeyFinder finder, KeyFinder.Query request, MemoryLease memory) {
        CompletableFuture<KeyFinder.Result> done = new CompletableFuture<>();
        finder.find(
                request,
                result -> done.complete(
                        result instanceof KeyFinder.Result.Page page
                                        && !memory.tryAdd(ValuePageRead.sizeOf(page.keys()))
                                ? new KeyFinder.Result.Refused(ResponseMemory.FULL)
                                : result));
        return await(done, request.deadlineNanos(), new KeyFinder.Result.Refused(LIST_TIMED_OUT));
    }

    ValuePageRead.Result findValues(KeyFinder finder, KeyFinder.Query request, HttpCall call) {
        CompletableFuture<ValuePageRead.Result> done = new CompletableFuture<>();
        ValuePageRead.start(finder, handler, request, call.requestId(), call.results(), done::complete);
        return await(done, request.deadlineNanos(), new ValuePageRead.Result.Failed(Problem.of(LIST_TIMED_OUT)));
    }

    private <T> T await(CompletableFuture<T> done, long deadlineNanos, T timeoutResult) {
        return RequestThread.VIRTUAL
                .resume(done, timeoutNanos(deadlineNanos), timeoutResult)
                .join();
    }

    private long timeoutNanos(long deadlineNanos) {
        return Math.max(0, deadlines.remainingNanos(deadlineNanos)) + DEADLINE_GRACE_NANOS;
    }

    private static Outcome timedOut(Command command) {
        return Outcome.Unknown.of(Reason.TIMEOUT, "the operation timed out", !command.isRead());
    }
}
