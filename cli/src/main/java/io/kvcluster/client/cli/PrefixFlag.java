package io.kvcluster.client.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Replaces picocli's "is not a boolean" error for {@code --prefix=p} with the correct syntax. */
abstract class PrefixFlag implements ITypeConverter<Boolean> {
    private final String command;

    private PrefixFlag(String command) {
        this.command = command;
    }

    @Override
    public Boolean convert(String value) {
        if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) {
            return Boolean.valueOf(value);
        }
        throw new TypeConversionException(
                "it takes no value. Pass the prefix as KEY: kv " + command + " --prefix " + value);
    }

    static final class OfGet extends PrefixFlag {
        OfGet() {
            super("get");
        }
    }

    static final class OfDelete extends PrefixFlag {
        OfDelete() {
            super("delete");
        }
    }

    static final class OfWatch extends PrefixFlag {
        OfWatch() {
            super("watch");
        }
    }
}
