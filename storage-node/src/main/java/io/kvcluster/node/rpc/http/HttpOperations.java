package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.BatchExecution;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.ValuePageRead;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Submits commands. Methods that return no future block the request's virtual thread until the outcome is available. */
final class HttpOperations {
    /** Extra wait after the deadline. A handler that takes longer has a bug, and the request times out without it. */
    private static final long DEADLINE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Outcome.NotApplied LIST_TIMED_OUT =
            new Outcome.NotApplied(Reason.TIMEOUT, true, "timed out while listing keys");

    /** Peak memory to encode a 1 MiB value as JSON if every byte needs escaping. */
    private static final long PEAK_ENCODING_BYTES = 16L * 1024 * 1024;

    private final CommandHandler handler;
    private final Deadlines deadlines;
    private final Semaphore largeResponsePermits;

    /** @param responseBytes the memory budget for responses */
    HttpOperations(CommandHandler handler, Deadlines deadlines, long responseBytes) {
        this(handler, deadlines, new Semaphore((int) Math.max(1, responseBytes / PEAK_ENCODING_BYTES)));
    }

    private HttpOperations(CommandHandler handler, Deadlines deadlines, Semaphore largeResponsePermits) {
        this.handler = handler;
        this.deadlines = deadlines;
        this.largeResponsePermits = largeResponsePermits;
    }

    /** Uses another handler, and shares the memory limit with this instance. */
    HttpOperations withHandler(CommandHandler other) {
        return new HttpOperations(other, deadlines, largeResponsePermits);
    }

    /**
     * Builds a response that contains values. Large ones are built with limited concurrency, because JSON encoding
     * temporarily needs many times the value size.
     */
    <T> T buildResponse(long valueBytes, Supplier<T> maker) {
        if (valueBytes <= ResponseMemory.SMALL_BYTES) {
            return maker.get();
        }
        largeResponsePermits.acquireUninterruptibly();
        try {
            return maker.get();
        } finally {
            largeResponsePermits.release();
        }
    }

    /** @param memory the reservation to which read values are charged */
    Outcome run(Command command, ResponseMemory.Reservation memory) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        handler.handle(command, outcome -> done.complete(reserveReadMemory(outcome, memory)));
        return await(done, command.request().deadlineNanos(), timedOut());
    }

    /** Like {@link #run}. The result completes on the request's thread. */
    CompletableFuture<Outcome> start(Command command, HttpCall call) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        handler.handle(command, outcome -> done.complete(reserveReadMemory(outcome, call.memory())));
        return call.thread().resume(done, timeoutNanos(command.request().deadlineNanos()), timedOut());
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
    List<Outcome> run(List<Command> commands, ResponseMemory.Reservation memory) {
        CompletableFuture<List<Outcome>> done = new CompletableFuture<>();
        BatchExecution.start(
                (command, ended) ->
                        handler.handle(command, outcome -> ended.accept(reserveReadMemory(outcome, memory))),
                commands,
                done::complete);
        List<Outcome> allLate = commands.stream().map(command -> timedOut()).toList();
        return await(done, commands.getFirst().request().deadlineNanos(), allLate);
    }

    /**
     * Charges read values to the budget on arrival, because they can arrive faster than request threads encode them.
     */
    private static Outcome reserveReadMemory(Outcome outcome, ResponseMemory.Reservation memory) {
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

    KeyLister.Result list(KeyLister keys, KeyLister.Query request, long deadlineNanos) {
        CompletableFuture<KeyLister.Result> done = new CompletableFuture<>();
        keys.list(request, done::complete);
        return await(done, deadlineNanos, new KeyLister.Result.Refused(LIST_TIMED_OUT));
    }

    KeyFinder.Result find(KeyFinder finder, KeyFinder.Query request) {
        CompletableFuture<KeyFinder.Result> done = new CompletableFuture<>();
        finder.find(request, done::complete);
        return await(done, request.deadlineNanos(), new KeyFinder.Result.Refused(LIST_TIMED_OUT));
    }

    ValuePageRead.Result findValues(KeyFinder finder, KeyFinder.Query request, HttpCall call) {
        CompletableFuture<ValuePageRead.Result> done = new CompletableFuture<>();
        ValuePageRead.start(finder, handler, request, call.requestId(), call.memory(), done::complete);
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

    private static Outcome timedOut() {
        return new Outcome.Unknown(Reason.TIMEOUT, "the operation timed out");
    }
}
