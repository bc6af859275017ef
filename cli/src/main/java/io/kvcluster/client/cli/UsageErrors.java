package io.kvcluster.client.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes an invalid command line without picocli's argument indexes and Java types. */
final class UsageErrors {
    private UsageErrors() {}

    static String describe(ParameterException error) {
        return switch (error) {
            case UnmatchedArgumentException extra -> unmatched(extra);
            case OverwrittenOptionException twice -> name(twice.getOverwritten()) + " may be given only once";
            case MissingParameterException missing
            when !missing.getMissing().isEmpty() -> missing(missing.getMissing().getFirst(), error);
            default ->
                error.getArgSpec() == null || error.getValue() == null
                        ? String.valueOf(error.getMessage())
                        : invalid(error.getArgSpec(), error);
        };
    }

    private static String unmatched(UnmatchedArgumentException error) {
        String first = error.getUnmatched().getFirst();
        if (error.isUnknownOption()) {
            return "unknown option '" + first + "'";
        }
        return error.getCommandLine().getSubcommands().isEmpty()
                ? "unexpected argument '" + first + "'"
                : "unknown command '" + first + "'";
    }

    private static String missing(ArgSpec argument, ParameterException error) {
        if (argument.isPositional()) {
            return argument.paramLabel() + " is missing";
        }
        return String.valueOf(error.getMessage()).startsWith("Missing required option")
                ? name(argument) + " is missing"
                : name(argument) + " needs a value: " + argument.paramLabel();
    }

    private static String invalid(ArgSpec argument, ParameterException error) {
        Class<?> type = argument.auxiliaryTypes()[0];
        String is = name(argument) + " is '" + error.getValue() + "', but must be ";
        if (error.getCause() instanceof TypeConversionException cause) {
            String message = String.valueOf(cause.getMessage());
            if (message.startsWith("expected one of") && type.isEnum()) {
                return is + "one of "
                        + Arrays.stream(type.getEnumConstants())
                                .map(constant -> constant.toString().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", "));
            }
            if (message.matches("(?s).* is not an? (int|long)")) {
                return is + (error.getValue().matches("[-+]?\\d+") ? "closer to 0" : "a whole number");
            }
            if (message.matches("(?s).* is not a (double|boolean)")) {
                return is + (List.of(boolean.class, Boolean.class).contains(type) ? "true or false" : "a number");
            }
            return name(argument) + ": " + message;
        }
        return is + "a valid " + argument.paramLabel();
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
