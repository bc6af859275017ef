package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.BatchRun;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.ResponseMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Submits commands, and blocks the request's virtual thread until their outcomes are available. */
final class HttpOperations {
    /** Extra wait after the deadline. A handler that takes longer has a bug, and the request times out without it. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Outcome.NotApplied NO_PAGE =
            new Outcome.NotApplied(Reason.TIMEOUT, true, "timed out while listing keys");

    /** Peak memory to encode a 1 MiB value as JSON if every byte needs escaping. */
    private static final long LARGEST_WORK = 16L * 1024 * 1024;

    private final CommandHandler handler;
    private final Deadlines deadlines;
    private final Semaphore large;

    /** @param answerBytes the memory budget for responses */
    HttpOperations(CommandHandler handler, Deadlines deadlines, long answerBytes) {
        this(handler, deadlines, new Semaphore((int) Math.max(1, answerBytes / LARGEST_WORK)));
    }

    private HttpOperations(CommandHandler handler, Deadlines deadlines, Semaphore large) {
        this.handler = handler;
        this.deadlines = deadlines;
        this.large = large;
    }

    /** Uses another handler, and shares the memory limit with this instance. */
    HttpOperations through(CommandHandler other) {
        return new HttpOperations(other, deadlines, large);
    }

    /**
     * Builds a response that contains values. Large ones are built with limited concurrency, because JSON encoding
     * temporarily needs many times the value size.
     */
    HttpAnswer answer(long valueBytes, Supplier<HttpAnswer> maker) {
        if (valueBytes <= ResponseMemory.SMALL_BYTES) {
            return maker.get();
        }
        large.acquireUninterruptibly();
        try {
            return maker.get();
        } finally {
            large.release();
        }
    }

    /** @param memory the reservation to which read values are charged */
    Outcome run(Command command, ResponseMemory.Response memory) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        handler.handle(command, outcome -> done.complete(held(outcome, memory)));
        return await(done, command.request().deadlineNanos(), late());
    }

    /** Runs a write under the conditional headers of the request. */
    Outcome write(HttpCall call, RequestContext context, Function<RequestContext, Command> command) {
        return HttpCondition.write(call, context, attempt -> run(command.apply(attempt), call.memory()));
    }

    /** @param memory the reservation to which read values are charged */
    List<Outcome> run(List<Command> commands, ResponseMemory.Response memory) {
        CompletableFuture<List<Outcome>> done = new CompletableFuture<>();
        BatchRun.start(
                (command, ended) -> handler.handle(command, outcome -> ended.accept(held(outcome, memory))),
                commands,
                done::complete);
        List<Outcome> allLate = commands.stream().map(command -> late()).toList();
        return await(done, commands.getFirst().request().deadlineNanos(), allLate);
    }

    /**
     * Charges read values to the budget on arrival, because they can arrive faster than request threads encode them.
     */
    private static Outcome held(Outcome outcome, ResponseMemory.Response memory) {
        if (!(outcome instanceof Outcome.Read read)) {
            return outcome;
        }
        return memory.take(bytes(read)) ? outcome : ResponseMemory.FULL;
    }

    static long bytes(Outcome.Read read) {
        long bytes = 0;
        for (Outcome.Version version : read.siblings()) {
            bytes += version.bytes();
        }
        return bytes;
    }

    KeyLister.Answer list(KeyLister keys, KeyLister.Question question, long deadlineNanos) {
        CompletableFuture<KeyLister.Answer> done = new CompletableFuture<>();
        keys.list(question, done::complete);
        return await(done, deadlineNanos, new KeyLister.Answer.Refused(NO_PAGE));
    }

    KeyFinder.Answer find(KeyFinder finder, KeyFinder.Question question) {
        CompletableFuture<KeyFinder.Answer> done = new CompletableFuture<>();
        finder.find(question, done::complete);
        return await(done, question.deadlineNanos(), new KeyFinder.Answer.Refused(NO_PAGE));
    }

    private <T> T await(CompletableFuture<T> done, long deadlineNanos, T late) {
        try {
            return done.get(Math.max(0, deadlines.leftNanos(deadlineNanos)) + PATIENCE_NANOS, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return late;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return late;
        } catch (ExecutionException never) {
            throw new IllegalStateException(never);
        }
    }

    private static Outcome late() {
        return new Outcome.Unknown(Reason.TIMEOUT, "the operation timed out");
    }
}
