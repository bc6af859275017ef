package io.kvcluster.client.cli.lock;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.LockOptions;
import io.kvcluster.client.LockOutcome;
import io.kvcluster.client.cli.common.Caller;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.NativeText;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.client.records.Escapes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while holding a lock. */
@Command(
        name = "lock",
        mixinStandardHelpOptions = true,
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = "Run a command while holding a lock.",
        footer = {
            "",
            "The command receives the fencing token in $KV_FENCING_TOKEN, and $KV_LOCK_KEY and $KV_LOCK_VALUE for the option --if-held of the commands that write. If the lease cannot be renewed, the command and its descendants receive SIGTERM and then SIGKILL before it expires.",
            "The exit code is that of the command, or: 2 usage error, 123 the lock was lost, 124 the lock was still held after --wait, 125 another failure, 126 the command cannot be run, 127 the command was not found."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LockCommand implements Callable<Integer> {
    private static final int LOST = 123;
    private static final int BUSY = 124;
    private static final int FAILED = 125;
    private static final int CANNOT_RUN = 126;
    private static final int NOT_FOUND = 127;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock's key, 1 to 4096 bytes.")
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingArguments.class,
            description = "The command and its arguments. Options of kv lock must come before it.")
    private List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description =
                    "Duration of the lease, from 5s to 24h. A holder that crashes blocks the lock for this long. Default: ${DEFAULT-VALUE}.")
    private Duration ttl;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Maximum time to wait for another holder; 0s does not wait. Default: no limit.")
    private @Nullable Duration maxWait;

    @Option(
            names = "--holder",
            paramLabel = "TEXT",
            description = "Description of this holder, stored in the lock's value. At most 4096 bytes.")
    private String holder = "";

    @Override
    public Integer call() {
        requireText("NAME", name);
        requireText("--holder", holder);
        LockOptions options = new LockOptions(ttl, Optional.ofNullable(maxWait), ByteString.copyFromUtf8(holder));
        ByteString key = database.key("NAME", ByteString.copyFromUtf8(name));
        // Checked first, so that a typing error does not appear only after a long wait.
        if (!ChildProcess.mayExist(command.getFirst())) {
            return fail(
                    NOT_FOUND,
                    "command '" + command.getFirst() + "' was not found. "
                            + (command.getFirst().matches("(?s).*[\\s|&;<>$].*")
                                    ? "No shell reads it. To run a command line: kv lock NAME -- sh -c 'COMMAND LINE'"
                                    : "Usage: kv lock NAME -- COMMAND"));
        }
        Map<String, String> environment = Caller.environment();
        try (KvClient client = connection.open();
                Signals signals = Signals.intercept()) {
            // Without this check, a wrong address would look like a busy lock.
            LockOutcome outcome = client.nodes(connection.timeout())
                            instanceof KvClient.Answer.Failed<?>(String reason, String message)
                    ? new LockOutcome.Failed(reason, message)
                    : client.lock(
                            key,
                            options,
                            error -> report("still trying to acquire lock " + Escapes.field(name) + ": "
                                    + error.message() + " [" + error.reason() + "]"));
            Optional<Signals.Signal> signal = signals.stopInterrupting();
            if (signal.isPresent()) {
                if (outcome instanceof LockOutcome.Acquired(KvLock lock)) {
                    lock.close();
                }
                return ChildProcess.SIGNAL_BASE + signal.get().number();
            }
            return switch (outcome) {
                case LockOutcome.Acquired(KvLock lock) -> run(lock, options, signals, environment);
                case LockOutcome.Busy _ -> fail(BUSY, "lock " + Escapes.field(name) + " is held by another client");
                case LockOutcome.Failed(String reason, String message) ->
                    fail(
                            FAILED,
                            "cannot acquire lock " + Escapes.field(name) + ": " + message + " [" + reason + "]"
                                    + Remedies.of(reason, false));
            };
        } catch (UncheckedIOException noRoute) {
            return fail(
                    FAILED,
                    String.valueOf(Objects.requireNonNull(noRoute.getCause()).getMessage()));
        }
    }

    private static void requireText(String label, String value) {
        if (!NativeText.isText(value)) {
            throw new IllegalArgumentException(label + " is not valid " + NativeText.charset() + ": its bytes are "
                    + HexFormat.of().formatHex(NativeText.encode(value)));
        }
    }

    private int run(KvLock lock, LockOptions options, Signals signals, Map<String, String> environment) {
        try (lock;
                Watchdog watchdog = Watchdog.start()) {
            Supervisor supervisor = new Supervisor(
                    lock,
                    options.validity(),
                    watchdog,
                    cause -> report("lost lock " + Escapes.field(name) + ": " + cause));
            signals.forwardTo(supervisor::signal);
            return supervisor.run(command, environment).orElse(LOST);
        } catch (ChildProcess.StartFailure e) {
            return fail(e.isNotFound() ? NOT_FOUND : CANNOT_RUN, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return fail(FAILED, "cannot start the watchdog, which needs /bin/sh: " + e.getMessage());
        }
    }

    private int fail(int exitCode, String message) {
        report(message);
        return exitCode;
    }

    private void report(String message) {
        spec.commandLine().getErr().println("kv: " + message);
    }

    /** Gives the command every argument after its name, including those that look like options of kv lock. */
    static final class RemainingArguments implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface
        public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
            parameter.setValue(List.copyOf(arguments.reversed()));
            arguments.clear();
        }
    }
}
