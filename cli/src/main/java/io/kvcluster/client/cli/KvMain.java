package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.BinaryOutput;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.records.Escapes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The entry point of the {@code kv} command. */
@Command(
        name = "kv",
        mixinStandardHelpOptions = true,
        versionProvider = KvMain.Version.class,
        description = "Read and write keys in a kvcluster, and inspect its state.",
        footer = {
            "",
            "Example: kv local up; kv put greeting hello; kv get greeting",
            "",
            "The server address is taken from --server, then $KV_SERVER, then the files host and port of the credentials, and defaults to localhost:50051.",
            "A protected cluster also needs --credentials or $KV_CREDENTIALS; see kv login. For a standalone node, put its token into $KV_PLAINTEXT_TOKEN.",
            "A FILE of - means standard input or output. KEY and VALUE are taken literally, even if they start with @.",
            "A TIME or DURATION consists of numbers with the units w, d, h, m, s and ms in this order, such as 5s, 1h30m or 1.5d.",
            "Exit codes: 0 success, 1 failure, 2 usage error, 3 unknown outcome (a write may have been applied, or kv verify could not finish), 141 the reader of the output has exited.",
            "With --detailed-exit-codes, 4 means that the key has no value, a condition is not met, or kv status found partitions that cannot serve."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class KvMain implements Runnable, BinaryOutput {
    /** These commands take a value as an option, where other tools take it as an argument. */
    private static final Map<String, String> VALUE_OPTIONS = Map.of("increment", "--by", "expire", "--ttl");

    @Spec
    private CommandSpec spec;

    private final @Nullable OutputStream bytes;

    /** @param bytes standard output for binary values; null if it is a terminal */
    KvMain(@Nullable OutputStream bytes) {
        this.bytes = bytes;
    }

    @Override
    public Optional<OutputStream> bytes() {
        return Optional.ofNullable(bytes);
    }

    /**
     * Returns whether standard output is a file or a pipe. {@link System#console} is only a fallback, because it also
     * requires standard input to be a terminal.
     */
    private static boolean isOutputRedirected() {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
            return !target.matches("/dev/(pts/|tty|console).*");
        } catch (IOException notLinux) {
            return System.console() == null || !System.console().isTerminal();
        }
    }

    public static void main(String[] args) {
        Logs.warningsToStandardError();
        StandardOutput standard = new StandardOutput();
        PrintWriter out = new PrintWriter(standard, false, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        int code;
        try {
            code = run(new KvMain(isOutputRedirected() ? standard : null), out, err, Arguments.exact(args));
        } catch (IllegalArgumentException notText) {
            err.println("kv: " + Escapes.document(String.valueOf(notText.getMessage())));
            code = ExitCode.USAGE;
        }
        out.flush();

        if (standard.failure().isPresent() && code == ExitCode.OK) {
            code = Errors.report(standard.failure().get(), err);
        }
        err.flush();
        System.exit(code);
    }

    /** Runs one command and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return run(new KvMain(null), out, err, args);
    }

    static int run(KvMain main, PrintWriter out, PrintWriter err, String... given) {
        String[] args = Commands.withCommandFirst(given);
        CommandLine kv = new CommandLine(main);
        kv.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        kv.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Commands::list);
        Class<?> requested = args.length == 0 ? null : Commands.ALL.get(args[0]);
        if (requested == null || requested == CommandLine.HelpCommand.class) {
            Commands.ALL.forEach(kv::addSubcommand);
        } else {
            // Registering all subcommands would take longer than most commands run.
            kv.addSubcommand(args[0], requested);
        }
        shareVersion(kv);
        kv.setExpandAtFiles(false); // An argument such as @name is a literal value, not a file.
        kv.setOut(out);
        // Messages quote arguments, files and the errors of servers.
        kv.setErr(new PrintWriter(Escapes.writer(err), true));
        kv.setCaseInsensitiveEnumValuesAllowed(true);
        kv.setUsageHelpAutoWidth(true);
        Converters.register(kv);
        boolean plugin = requested != null && PluginArguments.arePresent(args);
        kv.setParameterExceptionHandler((e, _) -> usage(e, plugin));
        kv.setExecutionExceptionHandler((e, command, _) -> Errors.report(e, command.getErr()));
        int code;
        try {
            code = kv.execute(
                    plugin
                            ? PluginArguments.apply(
                                    Objects.requireNonNull(kv.getSubcommands().get(args[0])), args)
                            : args);
        } catch (ParameterException e) {
            code = usage(e, plugin);
        }
        out.flush();
        err.flush();
        return code;
    }

    /** Every subcommand accepts --version, and would otherwise print nothing. */
    private static void shareVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(new Version());
        command.getSubcommands().values().forEach(KvMain::shareVersion);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    private static int usage(ParameterException e, boolean plugin) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        if (e instanceof CommandLine.UnmatchedArgumentException unmatched
                && !unmatched.isUnknownOption()
                && command.getParent() == null) {
            String unknown = unmatched.getUnmatched().getFirst();
            err.println("kv: unknown command '" + unknown + "'");
            Commands.suggest(unknown).ifPresent(known -> err.println("Did you mean: kv " + known));
        } else {
            err.println("kv: " + UsageErrors.describe(e));
            CommandLine.UnmatchedArgumentException.printSuggestions(e, err);
            String option = VALUE_OPTIONS.get(command.getCommandName());
            if (option != null
                    && e instanceof CommandLine.UnmatchedArgumentException extra
                    && extra.getUnmatched().getFirst().matches("-?\\d.*")) {
                err.println(
                        "Did you mean: " + option + " " + extra.getUnmatched().getFirst());
            }
        }
        String name = (plugin ? "kubectl " : "") + command.getCommandSpec().qualifiedName();
        if (plugin) {
            err.println("The cluster's name comes first: " + name + " CLUSTER ...");
        }
        err.println("See: " + name + " --help");
        return ExitCode.USAGE;
    }

    /** Reads the version from the jar's manifest, which is absent when running from class files. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = KvMain.class.getPackage().getImplementationVersion();
            return new String[] {"kv " + (version == null ? "(development build)" : version)};
        }
    }
}
