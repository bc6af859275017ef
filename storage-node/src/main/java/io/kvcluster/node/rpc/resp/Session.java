package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.redis.CommandTable;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the requests of one connection into steps, and keeps the state that they change. */
final class Session {
    private static final Set<String> BEFORE_LOGIN = Set.of("auth", "hello", "quit");
    private static final Set<String> NEVER_QUEUED = Set.of("exec", "discard", "multi", "watch", "quit", "reset");

    /** <b>Must</b>: these end the connection. A web page could otherwise make a browser write to the port. */
    private static final Set<String> OF_HTTP = Set.of("post", "host:");

    private static final Reply QUEUED = new Reply.Status("QUEUED");
    private static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";
    private static final int NAME_BYTES = 256;

    private final RespServices services;
    private final Scheduler loop;
    private final Runnable stop;
    private final Login login;
    private final Submitter submitter;
    private final ScriptRequests scripts;
    private final Programs programs;
    private final KeyRequests keys;
    private final Listings listings;
    private final long id;
    private Client client;
    private byte @Nullable [] name;
    private @Nullable OpenTransaction transaction;

    /** @param stop ends the connection after the replies of the commands so far */
    Session(RespServices services, Scheduler loop, Evidence evidence, Runnable stop) {
        this.services = services;
        this.loop = loop;
        this.stop = stop;
        this.login = new Login(services, loop, evidence, stop);
        this.submitter = new Submitter(services, loop, loop::isClosed);
        this.scripts = new ScriptRequests(services, loop);
        this.listings = new Listings(services, submitter, loop);
        this.programs = new Programs(services, loop, submitter, scripts, listings);
        this.keys = new KeyRequests(services, programs, loop);
        this.id = services.stats().accepted.incrementAndGet();
        this.client = Client.of(services.backend(), login.caller(), Database.of(0), false);
    }

    Programs programs() {
        return programs;
    }

    boolean isAuthenticated() {
        return login.caller().isAdmitted();
    }

    /** Between WATCH or MULTI and their end. */
    boolean isInTransaction() {
        return transaction != null;
    }

    long heldBytes() {
        return transaction == null ? 0 : transaction.heldBytes();
    }

    /** Frees a transaction that began before this time. */
    void abandonTransactionBefore(long nanos) {
        if (transaction != null && transaction.sinceNanos - nanos < 0) {
            transaction.fail(
                    "TRYAGAIN OVERLOADED: this node needed the memory of the open transaction; nothing was applied");
        }
    }

    void close() {
        login.close();
        endTransaction();
    }

    Step prepare(RequestParser.Request request) {
        String word = Invocation.word(request.arguments().getFirst());
        if (OF_HTTP.contains(word)) {
            stop.run();
            return Step.done(RedisStats.UNSUPPORTED, Response.of(new byte[0]));
        }
        boolean queueing = transaction != null && transaction.isQueueing();
        if (word.equals("watch") && !queueing) {
            open().beginWatch();
        }
        if (request.dropped()) {
            failQueue();
            return Step.barrier(label(request), false, (_, done) -> done.accept(Errors.NO_REQUEST_MEMORY));
        }
        try {
            if (!BEFORE_LOGIN.contains(word)) {
                login.require();
            }
            Invocation call = Invocation.of(client.database(), request.arguments());
            scripts.check(client, call);
            return queueing && !NEVER_QUEUED.contains(word) ? queue(call, request) : dispatch(call, queueing);
        } catch (ReplyException error) {
            if (word.equals("exec") && queueing) {
                endTransaction();
            }
            failQueue();
            if (error.refusal() instanceof Refusals.Cause cause) {
                services.stats()
                        .refusals
                        .record(
                                request.arguments(),
                                cause,
                                error.text(),
                                services.clock().nanos());
            }
            return Step.done(label(request), Errors.encode(error.text()));
        }
    }

    private static String label(RequestParser.Request request) {
        RedisCommand command = CommandTable.find(request.arguments().getFirst());
        return command == null ? RedisStats.UNSUPPORTED : command.name();
    }

    private void failQueue() {
        if (transaction != null && transaction.isQueueing()) {
            transaction.fail(ABORTED);
        }
    }

    private Step dispatch(Invocation call, boolean queueing) {
        String command = call.command().name();
        Client current = client;
        return switch (command) {
            case "multi" ->
                queueing
                        ? reply(call, new Reply.Error("ERR MULTI calls can not be nested"))
                        : after(call, open()::startQueueing);
            case "watch" ->
                queueing ? reply(call, new Reply.Error("ERR WATCH inside MULTI is not allowed")) : watch(call, open());
            case "exec" -> queueing ? exec(open()) : reply(call, new Reply.Error("ERR EXEC without MULTI"));
            case "discard" ->
                queueing
                        ? after(call, this::endTransaction)
                        : reply(call, new Reply.Error("ERR DISCARD without MULTI"));
            case "unwatch" -> after(call, this::endTransaction);
            case "scan" -> Step.barrier(command, true, listings.scan(current, call));
            case "keys" -> Step.barrier(command, true, listings.keys(current, call));
            case "dbsize" -> Step.barrier(command, true, listings.size(current));
            case "flushdb", "flushall" -> Step.barrier(command, false, Flush.of(services, loop, current, call));
            case "script" -> Step.barrier(command, false, scripts.script(current, call));
            case "select" -> select(Database.of(call.integer(1)));
            case "auth" -> auth(call);
            case "hello" -> hello(call);
            case "reset" -> reset();
            case "quit" -> after(call, stop);
            case "client" -> reply(call, describeClient(call));
            case "info" -> Info.of(services, loop, current, call);
            case "config" -> reply(call, ServerCommands.config(call));
            case "command" -> reply(call, ServerCommands.command(call));
            default ->
                Step.ofKeys(
                        current,
                        call,
                        scripts.declaresKeys(call),
                        (memory, done) -> keys.run(current, call, memory, done));
        };
    }

    private Step reply(Invocation call, Reply reply) {
        return Step.done(call.command().name(), client.encode(reply));
    }

    private Step after(Invocation call, Runnable effect) {
        effect.run();
        return reply(call, Reply.OK);
    }

    // --- transactions

    private OpenTransaction open() {
        if (transaction == null) {
            transaction = new OpenTransaction(
                    services.admission().newLease(),
                    services.cluster(),
                    services.clock().nanos());
        }
        return transaction;
    }

    private void endTransaction() {
        if (transaction != null) {
            transaction.close();
            transaction = null;
        }
    }

    private Step queue(Invocation call, RequestParser.Request request) {
        if (!call.command().isPure()) {
            String command = call.command().name();
            services.recordRefusal(command + " in multi", Refusals.Cause.UNSUPPORTED, "");
            throw new ReplyException("ERR Command not allowed inside a transaction: '" + command + "'");
        }
        Errors.check(client.access().check(client.program(List.of(call)).uses()));
        if (!open().tryQueue(call, request)) {
            stop.run();
            throw new ReplyException(
                    "ERR the commands since MULTI have more than the limit of " + RequestParser.COMMAND_BYTES
                            + " bytes or " + RequestParser.ARGUMENTS + " arguments",
                    Refusals.Cause.LIMIT);
        }
        return reply(call, QUEUED);
    }

    private Step watch(Invocation call, OpenTransaction open) {
        List<Key> added = open.watched.unwatched(call.storableKeys());
        Client current = client;
        return Step.barrier("watch", false, (_, done) -> {
            long startNanos = services.clock().nanos();
            long deadlineNanos = services.newDeadline();
            Parallel.run(
                    added.size(),
                    (i, ended) -> submitter.read(current, added.get(i), deadlineNanos, outcome -> {
                        if (outcome instanceof Outcome.Read read) {
                            open.watch(added.get(i), read, startNanos);
                        }
                        ended.accept(outcome instanceof Outcome.Read ? null : outcome);
                    }),
                    failure -> {
                        if (failure == null) {
                            open.confirmWatch();
                        }
                        done.accept(failure == null ? current.encode(Reply.OK) : Errors.encode(failure));
                    });
        });
    }

    /** Call about once a second during a transaction. */
    void renewWatches() {
        OpenTransaction open = transaction;
        long nowNanos = services.clock().nanos();
        if (open != null) {
            open.watched
                    .dueForRenewal(nowNanos)
                    .forEach(key -> submitter.read(client, key, services.newDeadline(), outcome -> {
                        if (outcome instanceof Outcome.Read read) {
                            open.watched.renew(key, read, nowNanos);
                        }
                    }));
        }
    }

    private Step exec(OpenTransaction open) {
        List<Invocation> commands = open.commands();
        long heldBytes = open.heldBytes();
        Client current = client;
        endTransaction();
        return Step.exec(heldBytes, (memory, done) -> {
            if (open.watched.areTrusted(services.clock().nanos())) {
                keys.exec(current, commands, open.watched.conditions(), memory, done);
            } else {
                done.accept(current.encode(Reply.NIL_ARRAY));
            }
        });
    }

    // --- the connection

    private void use(Database database, boolean resp3) {
        client = Client.of(services.backend(), login.caller(), database, resp3);
    }

    private Step select(Database database) {
        return Step.ofConnection("select", (_, done) -> {
            use(database, client.resp3());
            done.accept(client.encode(Reply.OK));
        });
    }

    private Step reset() {
        return Step.ofConnection("reset", (_, done) -> {
            endTransaction();
            login.reset();
            name = null;
            use(Database.of(0), false);
            done.accept(client.encode(new Reply.Status("RESET")));
        });
    }

    /** The user name is ignored, because the token determines the identity. */
    private Step auth(Invocation call) {
        if (call.size() > 3) {
            throw ReplyException.syntax();
        }
        return Step.ofConnection(
                "auth",
                (_, done) -> login.authenticate(call.arguments().getLast(), error -> {
                    use(client.database(), client.resp3());
                    done.accept(error == null ? client.encode(Reply.OK) : Errors.encode(error));
                }));
    }

    private Step hello(Invocation call) {
        String version = call.size() == 1 ? (client.resp3() ? "3" : "2") : call.word(1);
        if (!version.equals("2") && !version.equals("3")) {
            throw new ReplyException(
                    version.matches("-?\\d+")
                            ? "NOPROTO unsupported protocol version"
                            : "ERR Protocol version is not an integer or out of range");
        }
        Map<String, byte[]> options = new HashMap<>();
        for (int i = 2; i < call.size(); i++) {
            String option = call.word(i);
            int values = option.equals("auth") ? 2 : option.equals("setname") ? 1 : call.size();
            if (i + values >= call.size()) {
                throw new ReplyException(
                        "ERR Syntax error in HELLO option '" + Invocation.quote(call.argument(i)) + "'");
            }
            i += values;
            options.put(option, call.argument(i));
        }
        byte[] token = options.get("auth");
        byte[] newName = options.containsKey("setname") ? validName(options.get("setname")) : name;
        if (token == null) {
            login.require();
        }
        return Step.ofConnection("hello", (_, done) -> {
            Consumer<@Nullable String> authenticated = error -> {
                if (error == null) {
                    name = newName;
                    use(client.database(), version.equals("3"));
                }
                done.accept(
                        error == null
                                ? client.encode(ServerCommands.hello(
                                        client.resp3(), id, services.cluster().isSecondary()))
                                : Errors.encode(error));
            };
            if (token == null) {
                authenticated.accept(null);
            } else {
                login.authenticate(token, authenticated);
            }
        });
    }

    private Reply describeClient(Invocation call) {
        String subcommand = call.word(1);
        int size = switch (subcommand) {
            case "id", "getname" -> 2;
            case "setname" -> 3;
            case "setinfo" -> 4;
            default -> throw call.unknownSubcommand();
        };
        if (call.size() != size) {
            throw ReplyException.arity("client|" + subcommand);
        }
        if (subcommand.equals("setname")) {
            name = validName(call.argument(2));
        } else if (subcommand.equals("setinfo")
                && !Set.of("lib-name", "lib-ver").contains(call.word(2))) {
            throw new ReplyException("ERR Unrecognized option '" + Invocation.quote(call.argument(2)) + "'");
        }
        return subcommand.equals("id") ? Reply.of(id) : subcommand.equals("getname") ? Reply.of(name) : Reply.OK;
    }

    /** Returns null for an empty name. */
    private static byte @Nullable [] validName(byte[] given) {
        if (given.length > NAME_BYTES) {
            throw new ReplyException(
                    "ERR the client name has " + given.length + " bytes, more than the limit of " + NAME_BYTES);
        }
        for (byte next : given) {
            if (next < '!' || next > '~') {
                throw new ReplyException("ERR Client names cannot contain spaces, newlines or special characters.");
            }
        }
        return given.length == 0 ? null : given;
    }
}
