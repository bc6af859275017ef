package io.kvcluster.client.cli;

import io.kvcluster.client.RequestOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Validates the option {@code --ttl}. */
final class TtlArgument {
    private TtlArgument() {}

    /** Returns zero if the option is absent. */
    static Duration checked(CommandSpec spec, @Nullable Duration ttl) {
        if (ttl == null) {
            return Duration.ZERO;
        }
        if (ttl.isZero()) {
            throw outOfRange(spec);
        }
        try {
            return RequestOptions.DEFAULT.lasting(ttl).ttl();
        } catch (IllegalArgumentException _) {
            throw outOfRange(spec);
        }
    }

    /** Unlike the client's error, quotes the argument and excludes 0. */
    private static ParameterException outOfRange(CommandSpec spec) {
        String typed = spec.findOption("--ttl").originalStringValues().getLast();
        return new ParameterException(spec.commandLine(), "--ttl is " + typed + ", but must be from 1ms to 3650d");
    }
}
