package io.kvcluster.local.cli;

import io.kvcluster.local.LocalException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Entry point of {@code kv local}. Exit codes: 0 success, 1 failure, 2 usage error. */
@Command(
        name = "kv local",
        mixinStandardHelpOptions = true,
        description =
                "Run kvcluster on this machine without containers: an embedded Kubernetes API server, the operator,"
                        + " and storage nodes as local processes.",
        subcommands = {
            UpCommand.class,
            DownCommand.class,
            StatusCommand.class,
            KillCommand.class,
            LogsCommand.class,
            CommandLine.HelpCommand.class
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LocalMain implements Runnable {
    @Spec
    private CommandSpec spec;

    LocalMain() {}

    public static void main(String[] args) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        int code = run(out, err, args);
        out.flush();
        if (code == 0 && System.out.checkError()) {
            err.println("kv local: cannot write to standard output");
            code = CommandLine.ExitCode.SOFTWARE;
        }
        System.exit(code);
    }

    /** Runs one command and returns its exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        CommandLine local = new CommandLine(new LocalMain());
        String version = version();
        local.getCommandSpec().version(version);
        local.getSubcommands()
                .values()
                .forEach(command -> command.getCommandSpec().version(version));
        CommandLine.IParameterExceptionHandler standardHandler = local.getParameterExceptionHandler();
        return local.setOut(out)
                .setParameterExceptionHandler((e, arguments) -> {
                    if (e instanceof CommandLine.UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
                        // picocli would suggest unrelated commands, including "kill" and "down".
                        err.println("kv local: "
                                + (e.getCommandLine().getParent() == null
                                        ? "unknown command '"
                                        : "unexpected argument '")
                                + unmatched.getUnmatched().getFirst() + "'");
                        err.println(
                                "See: " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
                        return CommandLine.ExitCode.USAGE;
                    }
                    return standardHandler.handleParseException(e, arguments);
                })
                .setErr(err)
                .setUsageHelpAutoWidth(true)
                .setExecutionExceptionHandler((e, commandLine, parsed) -> {
                    if (!(e instanceof LocalException)) {
                        throw e;
                    }
                    err.println("kv local: " + e.getMessage());
                    return CommandLine.ExitCode.SOFTWARE;
                })
                .execute(args);
    }

    /** Reads the version from the jar's manifest, which is absent when running from class files. */
    private static String version() {
        String version = LocalMain.class.getPackage().getImplementationVersion();
        return "kv local " + (version == null ? "(development build)" : version);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command: one of up, down, status, kill, logs");
    }
}
