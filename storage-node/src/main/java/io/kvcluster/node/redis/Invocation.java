package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.TxnEvaluator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A command with the right number of arguments and valid keys. Immutable; the arrays must not be modified. */
public final class Invocation {
    static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";

    private static final int QUOTED_BYTES = 128;

    /** Tools send these first, and continue only after the error of a standalone server. */
    private static final Set<String> OF_REDIS_CLUSTER = Set.of("cluster", "readonly", "readwrite", "asking");

    /** The heap that an argument takes besides its bytes. */
    private static final int ARGUMENT_BYTES = 64;

    /** Stands for each name that is too long to be stored. No client can use it, so it is always absent. */
    static final Key TOO_LONG = InternalKeys.END;

    private final RedisCommand command;
    private final Database database;
    private final List<byte[]> arguments;
    private final List<Key> keys;
    private final long bytes;

    private Invocation(RedisCommand command, Database database, List<byte[]> arguments) {
        this.command = command;
        this.database = database;
        this.arguments = arguments;
        this.keys = switch (command.keys()) {
            case NONE -> List.of();
            case FIRST -> List.of(key(argument(1), 0));
            case FIRST_TWO -> keys(1, 2, 1);
            case SECOND -> keys(2, 1, 1);
            case ALL, TARGET_AND_SOURCES -> keys(1, size() - 1, 1);
            case PAIRS -> keys(1, size() / 2, 2);
            case COUNTED -> declaredKeys();
        };
        long total = 0;
        for (int i = 0; i < size(); i++) {
            total += argument(i).length;
            if (argument(i).length > Limits.VALUE_BYTES) {
                throw ReplyException.limit(
                        "argument " + i + " has " + argument(i).length + " bytes", Limits.VALUE_BYTES);
            }
        }
        this.bytes = total;
    }

    /**
     * @param arguments starts with the command's name
     * @throws ReplyException if the command is unknown or malformed
     */
    public static Invocation of(Database database, List<byte[]> arguments) {
        RedisCommand command = arguments.isEmpty() ? null : CommandTable.find(arguments.getFirst());
        if (command == null && !arguments.isEmpty() && OF_REDIS_CLUSTER.contains(word(arguments.getFirst()))) {
            throw new ReplyException("ERR This instance has cluster support disabled");
        }
        if (command == null) {
            throw unknown("command '" + (arguments.isEmpty() ? "" : quote(arguments.getFirst())) + "'");
        }
        if (command.keys() == RedisCommand.Keys.SECOND && !hasSupportedSubcommand(arguments)) {
            throw unknownSubcommand(command, arguments);
        }
        if (!command.accepts(arguments.size())) {
            throw ReplyException.arity(command.name());
        }
        return new Invocation(command, database, arguments);
    }

    /** For MEMORY. A missing subcommand is an error of arity instead. */
    static boolean hasSupportedSubcommand(List<byte[]> arguments) {
        return arguments.size() == 1 || word(arguments.get(1)).equals("usage");
    }

    private static ReplyException unknown(String what) {
        return new ReplyException(
                "ERR unknown " + what + "; kvcluster supports the commands in " + CommandTable.REFERENCE,
                Refusals.Cause.UNSUPPORTED);
    }

    public ReplyException unknownSubcommand() {
        return unknownSubcommand(command, arguments);
    }

    private static ReplyException unknownSubcommand(RedisCommand command, List<byte[]> arguments) {
        return unknown("subcommand '" + quote(arguments.get(1)) + "' of '" + command.name() + "'");
    }

    /** Shortens client input for an error. */
    public static String quote(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, QUOTED_BYTES), ISO_8859_1);
    }

    /** Returns a name or an option in lower case. */
    public static String word(byte[] bytes) {
        return Ascii.toLowerCase(quote(bytes));
    }

    private List<Key> keys(int first, int count, int step) {
        return IntStream.range(0, count)
                .mapToObj(i -> key(argument(first + i * step), i))
                .toList();
    }

    private Key key(byte[] name, int position) {
        return database.fits(name) || (use(position).writes() && !command.has(RedisCommand.Trait.IGNORES_ABSENT))
                ? database.key(name)
                : TOO_LONG;
    }

    /** Libraries pass their key prefix in KEYS. If that is empty, all their scripts would otherwise lock one key. */
    private List<Key> declaredKeys() {
        return arguments.subList(3, 3 + keyCount()).stream()
                .filter(name -> name.length > 0 && database.fits(name))
                .map(database::key)
                .toList();
    }

    /** The length of a script's KEYS. */
    public int keyCount() {
        long count = integer(2);
        if (count < 0 || count > size() - 3) {
            throw new ReplyException(
                    "ERR Number of keys can't be " + (count < 0 ? "negative" : "greater than number of args"));
        }
        return (int) count;
    }

    public RedisCommand command() {
        return command;
    }

    public List<byte[]> arguments() {
        return arguments;
    }

    public int size() {
        return arguments.size();
    }

    public byte[] argument(int index) {
        return arguments.get(index);
    }

    public String word(int index) {
        return word(argument(index));
    }

    public long integer(int index) {
        return integer(argument(index), NOT_AN_INTEGER);
    }

    static long integer(byte[] text, String error) {
        Long value = TxnEvaluator.parseCounter(text);
        if (value == null) {
            throw new ReplyException(error);
        }
        return value;
    }

    /** In the order of the arguments, with repetitions. */
    public List<Key> keys() {
        return keys;
    }

    public Key key() {
        return keys.getFirst();
    }

    /** The keys that can have a value. */
    public List<Key> storableKeys() {
        return keys.stream().filter(key -> !key.equals(TOO_LONG)).toList();
    }

    /** The length of all arguments. */
    long bytes() {
        return bytes;
    }

    public long heapBytes() {
        return bytes + (long) ARGUMENT_BYTES * size();
    }

    /** How it uses the key at this position of {@link #keys}. */
    Program.Use use(int position) {
        if (command.keys() == RedisCommand.Keys.TARGET_AND_SOURCES) {
            return position == 0 ? Program.Use.OVERWRITE : Program.Use.READ;
        }
        return use();
    }

    /** Whether it is DEL or UNLINK. */
    boolean isDelete() {
        return command.has(RedisCommand.Trait.ONLY_DELETES) && command.has(RedisCommand.Trait.SPLITTABLE);
    }

    public Program.Use use() {
        if (!command.name().equals("set")) {
            return command.use();
        }
        Program.Use use = Program.Use.OVERWRITE;
        for (int i = 3; i < size(); i++) {
            use = use.and(
                    switch (word(i)) {
                        case "get" -> Program.Use.UPDATE;
                        case "nx", "xx", "keepttl" -> Program.Use.REPLACE;
                        default -> Program.Use.OVERWRITE;
                    });
        }
        return use;
    }

    /**
     * Returns the equivalent put if this is SET without a condition, SETEX or PSETEX, and otherwise null.
     *
     * @throws ReplyException if an option is invalid
     */
    public Command.@Nullable Put asPut(long nowMillis, RequestContext request) {
        if (command.keys() != RedisCommand.Keys.FIRST || use().reads()) {
            return null;
        }
        SetOptions options = SetOptions.ofSet(this);
        long expiry = options.expiresAtMillis(nowMillis);
        if (expiry != 0 && expiry <= nowMillis) {
            return null;
        }
        boolean exact = options.isAbsolute() || expiry - nowMillis > Limits.TTL_MILLIS;
        return new Command.Put(
                key(),
                options.value(),
                new byte[0],
                expiry == 0 ? 0 : Math.min(expiry - nowMillis, Limits.TTL_MILLIS),
                exact ? expiry : 0,
                request);
    }

    /** Returns one invocation per key if the command is splittable and well-formed, and otherwise only this one. */
    public List<Invocation> split() {
        int step = command.keys() == RedisCommand.Keys.PAIRS ? 2 : 1;
        if (!command.has(RedisCommand.Trait.SPLITTABLE) || (size() - 1) % step != 0) {
            return List.of(this);
        }
        return Lists.transform(
                Lists.partition(arguments.subList(1, size()), step),
                part -> new Invocation(
                        command,
                        database,
                        Stream.concat(Stream.of(argument(0)), part.stream()).toList()));
    }

    /** Combines the encoded replies of the invocations that {@link #split} returned. */
    public byte[] join(List<byte[]> replies) {
        byte[] first = replies.getFirst();
        if (replies.size() == 1 || first[0] == '+') {
            return first;
        }
        if (first[0] == ':') {
            return Reply.of(replies.stream().filter(reply -> reply[1] == '1').count())
                    .encode(false);
        }
        return joinArray(replies, "*1\r\n".length());
    }

    /** Returns the array of these encoded replies, without the first bytes of each. */
    public static byte[] joinArray(List<byte[]> replies, int skippedBytes) {
        byte[] header = ("*" + replies.size() + "\r\n").getBytes(ISO_8859_1);
        ByteBuffer all = ByteBuffer.allocate(header.length
                        + replies.stream()
                                .mapToInt(reply -> reply.length - skippedBytes)
                                .sum())
                .put(header);
        replies.forEach(reply -> all.put(reply, skippedBytes, reply.length - skippedBytes));
        return all.array();
    }

    /** Converts EVALSHA to EVAL, or EVALSHA_RO to EVAL_RO. */
    public Invocation withSource(byte[] source) {
        List<byte[]> resolved = new ArrayList<>(arguments);
        resolved.set(0, command.name().replace("sha", "").getBytes(ISO_8859_1));
        resolved.set(1, source);
        return of(database, resolved);
    }

    /** Whether it names a script by its hash. */
    public boolean needsSource() {
        return command.name().startsWith("evalsha");
    }

    Reply run(Workspace data) {
        RedisCommand.Handler handler = command.handler();
        try {
            return handler == null
                    ? new Reply.Error("ERR Command not allowed inside a transaction")
                    : handler.run(this, data);
        } catch (ReplyException error) {
            return data.replyTo(this, error);
        }
    }
}
