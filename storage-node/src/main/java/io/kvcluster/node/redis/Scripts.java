package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.lua.Interpreter;
import io.kvcluster.node.redis.lua.ScriptLimitException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** EVAL, and the commands that a script calls. */
public final class Scripts {
    public static final int SOURCE_BYTES = 64 << 10;
    public static final String COMPILE_ERROR = Interpreter.COMPILE_ERROR;

    private static final int MAX_UNSUPPORTED = 4;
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

    private static void noteUnsupported(String name, Workspace data) {
        if (data.scripts().notes.unsupported.size() < MAX_UNSUPPORTED) {
            data.scripts().notes.unsupported.add(name);
        }
    }

    private static Reply call(boolean mayWrite, List<byte[]> arguments, Workspace data) {
        RedisCommand command = CommandTable.find(arguments.getFirst());
        boolean lists = command != null
                && Set.of("keys", "scan").contains(command.name())
                && data.scripts().canList();
        boolean callable = command != null
                && command.isPure()
                && !command.isScript()
                && command.group() != RedisCommand.Group.TRANSACTIONS;
        if (!callable && !lists) {
            noteUnsupported(
                    command == null ? Invocation.word(arguments.getFirst()) : command.name() + " in script", data);
        }
        if (command == null) {
            return new Reply.Error("ERR Unknown command called from script: '" + Invocation.quote(arguments.getFirst())
                    + "'; kvcluster supports the commands in " + CommandTable.REFERENCE);
        }
        if (!callable && !lists) {
            return new Reply.Error("ERR This Redis command is not allowed from script: '" + command.name() + "'");
        }
        if (!command.accepts(arguments.size())) {
            return new Reply.Error("ERR Wrong number of args calling command from script");
        }
        if (command.use().writes() && !mayWrite) {
            return new Reply.Error("ERR Write commands are not allowed from read-only scripts.");
        }
        try {
            Invocation call = Invocation.of(data.database, arguments);
            data.scripts().use(call);
            return lists ? list(call, data) : call.run(data);
        } catch (ReplyException invalid) {
            return data.replyTo(invalid);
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
            noteUnsupported("scan type in script", data);
            throw new ReplyException("ERR SCAN in a script does not support TYPE; call TYPE for each key");
        }
        return Reply.array(Reply.of("0"), names(options.pattern(), data));
    }

    private static Reply names(byte[] pattern, Workspace data) {
        List<Key> keys = data.scripts().list(pattern, data);
        return Reply.many(Reply.Shape.ARRAY, keys.size(), i -> Reply.of(data.database.name(keys.get(i))));
    }
}
