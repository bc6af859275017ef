package io.kvcluster.node.redis;

import io.kvcluster.node.command.Program;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the {@link CommandTable}.
 *
 * @param name in lower case
 * @param arity the number of arguments including the name; negative for a minimum
 * @param use of its keys; {@link Invocation} adjusts it to the options
 * @param handler null if the connection serves the command itself
 */
public record RedisCommand(
        String name,
        Group group,
        int arity,
        Keys keys,
        Program.Use use,
        Set<Trait> traits,
        @Nullable Handler handler) {
    /** The sections of the reference. */
    public enum Group {
        STRINGS,
        KEYS,
        HASHES,
        SETS,
        TRANSACTIONS,
        SCRIPTS,
        CONNECTION,
        SERVER
    }

    /** Which arguments are keys. */
    public enum Keys {
        NONE,
        FIRST,
        FIRST_TWO,
        /** The key follows a subcommand. */
        SECOND,
        ALL,
        /** The first key is overwritten, and the others are only read. */
        TARGET_AND_SOURCES,
        /** Keys and values alternate. */
        PAIRS,
        /** The second argument is the number of keys that follow. */
        COUNTED
    }

    public enum Trait {
        /** Stores no value, and therefore works on a full disk. */
        ONLY_DELETES,
        /** Changes nothing if its key is absent. */
        IGNORES_ABSENT,
        /** Equals a sequence of the same command with one key each. */
        SPLITTABLE
    }

    interface Handler {
        Reply run(Invocation call, Workspace data);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** @param arguments their number, including the name */
    boolean accepts(int arguments) {
        return arity < 0 ? arguments >= -arity : arguments == arity;
    }

    /** Whether it can be part of a transaction. */
    public boolean isPure() {
        return handler != null;
    }

    public boolean isScript() {
        return keys == Keys.COUNTED;
    }
}
