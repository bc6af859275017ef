package io.kvcluster.node.rpc.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.DeclaredKeys;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.redis.Scripts;
import io.kvcluster.proto.redis.RespLookup.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves SCRIPT, finds the sources for EVALSHA, and runs scripts that need no keys. */
final class ScriptRequests {
    private static final String DISABLED = "scripts are disabled for this client; " + Refusals.SCRIPTS_ADVICE;

    static final Outcome.NotApplied REVOKED = new Outcome.NotApplied(Reason.FORBIDDEN, false, DISABLED);

    private static final byte[] COMPILE_ERROR = ("-" + Scripts.COMPILE_ERROR).getBytes(US_ASCII);

    private final RespServices services;
    private final Scheduler loop;

    ScriptRequests(RespServices services, Scheduler loop) {
        this.services = services;
        this.loop = loop;
    }

    /** @throws ReplyException if the command needs scripts and the client may not use them, or its source is too large */
    void check(Client client, Invocation call) {
        if (call.command().group() == RedisCommand.Group.SCRIPTS && !isAllowed(client)) {
            throw new ReplyException("ERR " + DISABLED, Refusals.Cause.SCRIPTS);
        }
        if (call.command().isScript()) {
            Scripts.checkSize(call.argument(1));
        }
    }

    /** <b>Must</b>: checked when the commands run, because the permission may have been revoked since they were queued. */
    boolean areRevoked(Client client, List<Invocation> commands) {
        return commands.stream().anyMatch(each -> each.command().isScript()) && !isAllowed(client);
    }

    private boolean isAllowed(Client client) {
        return services.settings().scripts() || client.caller().mayRunScripts();
    }

    /** False for a script that may use other keys than its KEYS. */
    boolean declaresKeys(Invocation call) {
        if (!call.command().isScript()) {
            return true;
        }
        Optional<byte[]> source = call.needsSource()
                ? services.lookups().findLocally(Table.SCRIPTS, call.word(1))
                : Optional.of(call.argument(1));
        // The empty name is not among the keys of the call.
        return !call.keys().isEmpty()
                && call.keys().size() == call.keyCount()
                && source.filter(DeclaredKeys::suffice).isPresent();
    }

    /** Replaces each EVALSHA whose script some node has by EVAL, and caches the source of each EVAL. */
    void resolve(List<Invocation> commands, Consumer<List<Invocation>> done) {
        if (commands.stream().noneMatch(each -> each.command().isScript())) {
            done.accept(commands);
            return;
        }
        List<Invocation> resolved = new ArrayList<>(commands);
        Parallel.run(
                commands.size(),
                (i, ended) -> {
                    Invocation call = commands.get(i);
                    if (call.needsSource()) {
                        find(call.word(1), source -> {
                            source.ifPresent(found -> resolved.set(i, call.withSource(found)));
                            ended.accept(null);
                        });
                        return;
                    }
                    if (call.command().isScript()) {
                        services.lookups().put(Table.SCRIPTS, Scripts.nameOf(call.argument(1)), call.argument(1));
                    }
                    ended.accept(null);
                },
                _ -> done.accept(resolved));
    }

    /** Removes the sources that {@link #resolve} has cached and that did not compile. */
    void forgetInvalid(List<Invocation> commands, List<byte[]> replies) {
        for (int i = 0; i < commands.size(); i++) {
            if (commands.get(i).command().isScript() && Errors.startsWith(replies.get(i), COMPILE_ERROR)) {
                services.lookups()
                        .remove(Table.SCRIPTS, Scripts.nameOf(commands.get(i).argument(1)));
            }
        }
    }

    /** <b>Must</b>: peers are asked too. A client that has loaded a script may retry only once, on another connection. */
    private void find(String name, Consumer<Optional<byte[]>> done) {
        Optional<byte[]> local = services.lookups().findLocally(Table.SCRIPTS, name);
        if (local.isPresent() || loop.isClosed()) {
            done.accept(local);
        } else {
            services.lookups().find(Table.SCRIPTS, name, found -> loop.post(() -> done.accept(found)));
        }
    }

    /** Calls one of the two callbacks, by the deadline. */
    <T> void onThread(
            long deadlineNanos,
            Function<BooleanSupplier, T> task,
            Consumer<T> done,
            Consumer<Outcome.NotApplied> refused) {
        // The timer outlives most runs, and must not keep their data.
        List<Runnable> timeout = new ArrayList<>(1);
        ScriptThreads.Run run = services.scripts()
                .offer(
                        task,
                        result -> loop.post(() -> {
                            if (!timeout.isEmpty()) {
                                timeout.clear();
                                done.accept(result);
                            }
                        }));
        if (run == null) {
            refused.accept(ScriptThreads.QUEUE_FULL);
            return;
        }
        timeout.add(() -> {
            run.cancel();
            refused.accept(run.timeout());
        });
        loop.schedule(deadlineNanos - services.clock().nanos(), () -> {
            if (!timeout.isEmpty()) {
                timeout.removeFirst().run();
            }
        });
    }

    /** @throws ReplyException if the command is invalid */
    Step.Action script(Client client, Invocation call) {
        return switch (call.word(1)) {
            case "load" -> load(client, call);
            case "exists" -> exists(client, call);
            case "flush" -> flush(client, call);
            default -> throw call.unknownSubcommand();
        };
    }

    private Step.Action load(Client client, Invocation call) {
        if (call.size() != 3) {
            throw ReplyException.arity("script|load");
        }
        byte[] source = call.argument(2);
        Scripts.checkSize(source);
        return (_, done) -> onThread(
                services.newDeadline(),
                _ -> Scripts.compile(source),
                reply -> {
                    if (reply instanceof Reply.Bulk) {
                        services.lookups().put(Table.SCRIPTS, Scripts.nameOf(source), source);
                    }
                    done.accept(client.encode(reply));
                },
                refusal -> done.accept(Errors.encode(refusal)));
    }

    private Step.Action exists(Client client, Invocation call) {
        if (call.size() < 3) {
            throw ReplyException.arity("script|exists");
        }
        Reply[] found = new Reply[call.size() - 2];
        return (_, done) -> Parallel.run(
                found.length,
                (i, ended) -> find(call.word(i + 2), source -> {
                    found[i] = Reply.of(source.isPresent());
                    ended.accept(null);
                }),
                _ -> done.accept(client.encode(Reply.array(found))));
    }

    private Step.Action flush(Client client, Invocation call) {
        if (call.size() > 3 || (call.size() == 3 && !Set.of("sync", "async").contains(call.word(2)))) {
            throw new ReplyException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        Errors.check(client.caller().check(Requirement.ADMIN, "script flush"));
        return (_, done) ->
                services.lookups().clear(Table.SCRIPTS, () -> loop.post(() -> done.accept(client.encode(Reply.OK))));
    }
}
