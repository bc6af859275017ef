package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.lua.Interpreter;
import io.kvcluster.node.redis.lua.ScriptLimitException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** EVAL, and the commands that a script calls. */
public final class Scripts {
    public static final int SOURCE_BYTES = 64 << 10;
    public static final String COMPILE_ERROR = Interpreter.COMPILE_ERROR;

    private static final String CALLS_UNSUPPORTED = "the script calls the unsupported command '";
    private static final Pattern UNSUPPORTED_NAME = Pattern.compile(CALLS_UNSUPPORTED + "([^']*)");
    private static final Pattern NO_WRITES = Pattern.compile("#!lua.*no-writes");

    private Scripts() {}

    /** The name of a script: its SHA-1 in lower-case hex. */
    public static String nameOf(byte[] source) {
        return Interpreter.sha1(source);
    }

    /** @throws ReplyException if the source is too large */
    public static void checkSize(byte[] source) {
        if (source.length > SOURCE_BYTES) {
            throw ReplyException.limit("the script has " + source.length + " bytes", SOURCE_BYTES);
        }
    }

    /** Returns the reply of SCRIPT LOAD. Call on one of the {@link ScriptThreads}. */
    public static Reply compile(byte[] source) {
        String error = Interpreter.compile(source);
        return error == null ? Reply.of(nameOf(source)) : new Reply.Error(error);
    }

    static Reply missing(Invocation call, Workspace data) {
        return new Reply.Error("NOSCRIPT No matching script. Please use EVAL.");
    }

    static Reply eval(Invocation script, Workspace data) {
        checkSize(script.argument(1));
        int firstArgument = 3 + script.keyCount();
        boolean mayWrite = script.use().writes() && !declaresNoWrites(script.argument(1));
        try {
            return Interpreter.run(
                    script.argument(1),
                    script.arguments().subList(3, firstArgument),
                    script.arguments().subList(firstArgument, script.size()),
                    data.random().nextLong(),
                    arguments -> call(mayWrite, arguments, data),
                    data.cancelled);
        } catch (ScriptLimitException exceeded) {
            throw new Workspace.Abort(Reason.INVALID_OPERATION, "the script " + exceeded.getMessage());
        }
    }

    private static boolean declaresNoWrites(byte[] source) {
        return source.length > 0
                && source[0] == '#'
                && NO_WRITES.matcher(new String(source, ISO_8859_1)).lookingAt();
    }

    /** <b>Must</b>: a script cannot catch it. Its other writes would otherwise look like a complete operation. */
    private static Workspace.Abort unsupported(String command) {
        return new Workspace.Abort(
                Reason.INVALID_OPERATION,
                CALLS_UNSUPPORTED + command + "'; kvcluster supports the commands in " + CommandTable.REFERENCE);
    }

    /** Returns the command if the error is that of {@link #unsupported}. Only its text reaches the client's node. */
    static Optional<String> unsupportedCommand(String error) {
        Matcher name = UNSUPPORTED_NAME.matcher(error);
        return name.find() ? Optional.of(name.group(1)) : Optional.empty();
    }

    private static Reply call(boolean mayWrite, List<byte[]> arguments, Workspace data) {
        RedisCommand command = CommandTable.find(arguments.getFirst());
        if (command == null) {
            throw unsupported(Invocation.word(arguments.getFirst()));
        }
        boolean lists = Set.of("keys", "scan").contains(command.name());
        if (!lists && (!command.isPure() || command.isScript() || command.group() == RedisCommand.Group.TRANSACTIONS)) {
            throw unsupported(command.name() + " in script");
        }
        if (command.keys() == RedisCommand.Keys.SECOND && !Invocation.hasSupportedSubcommand(arguments)) {
            throw unsupported(command.name() + " " + Invocation.word(arguments.get(1)));
        }
        if (!command.accepts(arguments.size())) {
            return new Reply.Error("ERR Wrong number of args calling command from script");
        }
        if (command.use().writes() && !mayWrite) {
            return new Reply.Error("ERR Write commands are not allowed from read-only scripts.");
        }
        data.checkWork();
        Invocation call = parse(arguments, data);
        data.scripts().use(call);
        try {
            return lists ? list(call, data) : call.run(data);
        } catch (ReplyException invalid) {
            return data.replyTo(call, invalid);
        }
    }

    /** Only a reserved key or a limit is left to fail, and Redis has neither. */
    private static Invocation parse(List<byte[]> arguments, Workspace data) {
        try {
            return Invocation.of(data.database, arguments);
        } catch (ReplyException refused) {
            throw new Workspace.Abort(Invocation.word(arguments.getFirst()), refused);
        }
    }

    /** SCAN returns all keys at once. */
    private static Reply list(Invocation call, Workspace data) {
        if (call.command().name().equals("keys")) {
            return names(call.argument(1), data);
        }
        ScanOptions.cursor(call.argument(1));
        ScanOptions options = ScanOptions.of(call, 2);
        if (!options.type().isEmpty()) {
            throw unsupported("scan type in script");
        }
        return Reply.array(Reply.of("0"), names(options.pattern(), data));
    }

    private static Reply names(byte[] pattern, Workspace data) {
        List<Key> keys = data.scripts().list(pattern, data);
        return Reply.many(Reply.Shape.ARRAY, keys.size(), i -> Reply.of(data.database.name(keys.get(i))));
    }
}
