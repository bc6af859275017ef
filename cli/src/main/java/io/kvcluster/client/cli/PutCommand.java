package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ReplicationOption;
import io.kvcluster.client.cli.common.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "put", mixinStandardHelpOptions = true, description = "Write a value to a key.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PutCommand implements Callable<Integer> {
    /** The node enforces the exact limit. */
    private static final int MAX_READ_BYTES = 16 << 20;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private ConsistencyOption consistency;

    @Mixin
    private ReplicationOption replication;

    @Mixin
    private IdempotencyOption idempotency;

    @Mixin
    private HeldLockOption lock;

    @Mixin
    private Output output;

    @Mixin
    private ExitCodeOption exitCodes;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 4096 bytes.")
    private String key;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value, up to 1 MiB. Required unless --file is set.")
    private @Nullable String value;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the value from FILE, or from standard input if FILE is -.")
    private @Nullable String file;

    @Option(names = "--base64", description = "Decode KEY, VALUE and --if-value from base64.")
    private boolean base64;

    @Option(
            names = {"--context", "--causal-context"},
            paramLabel = "BASE64",
            defaultValue = "",
            description =
                    "Causal context from an earlier response. If the cluster keeps siblings, the write replaces the values that it covers.")
    private String context;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Time to live, from 1ms to 3650d, for example 60s or 7d. Default: the value never expires.")
    private @Nullable Duration ttl;

    @Option(
            names = "--keep-ttl",
            description = "Keep the expiry time of the value that is replaced. The write uses level strong.")
    private boolean keepTtl;

    @Mixin
    private PreviousValueOption previous;

    @ArgGroup
    private @Nullable ConditionOptions conditionOptions;

    @Override
    public Integer call() throws IOException {
        ByteString name = database.key("KEY", ByteString.copyFrom(Outcomes.bytes(key, base64)));
        ByteString bytes = bytes();
        RequestOptions options = replication
                .applyTo(idempotency.applyTo(connection.options(consistency.level())))
                .after(ByteString.copyFrom(Outcomes.bytes(context, true)));
        options = options.lasting(TtlArgument.checked(spec, ttl));
        if (keepTtl && ttl != null) {
            throw new ParameterException(spec.commandLine(), "specify --ttl or --keep-ttl, not both");
        }
        if (keepTtl
                || lock.isRequired()
                || previous.isWanted()
                || (conditionOptions != null && conditionOptions.comparesValue())) {
            Txn.Builder conditions = previous.begin(name, conditionOptions, base64);
            Txn.Builder txn =
                    keepTtl ? conditions.putKeepingTtl(name, bytes) : conditions.put(name, bytes, options.ttl());
            try (KvClient client = connection.open()) {
                TxnOutput printer = new TxnOutput(output, "put of", name, exitCodes, idempotency);
                return previous.print(printer, printer.send(client, lock.addTo(txn.build()), options));
            }
        }
        Condition condition = conditionOptions == null ? null : conditionOptions.condition();
        try (KvClient client = connection.open()) {
            if (condition != null) {
                return Outcomes.print(
                        output, "put of", name, condition, client.putIf(condition, name, bytes, options), exitCodes);
            }
            WriteOutcome outcome = client.put(name, bytes, options);
            Outcomes.print(output, "put of", name, outcome);
            return Outcomes.exitCode(outcome);
        }
    }

    private ByteString bytes() throws IOException {
        String text = value;
        String from = file;
        if ((text == null) == (from == null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    text == null ? "a VALUE or --file is missing" : "specify VALUE or --file, not both");
        }
        if ("-".equals(text)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "VALUE is -, which could mean standard input or a dash. For standard input: --file -"
                            + "   For a dash: printf - | kv put KEY --file -");
        }
        if (text != null) {
            return ByteString.copyFrom(Outcomes.bytes(text, base64));
        }
        String source = from == null ? "-" : from;
        try (Input in = Input.open(source)) {
            byte[] read = in.readNBytes(MAX_READ_BYTES + 1);
            if (read.length > MAX_READ_BYTES) {
                throw new IOException("--file " + source + " has more than " + Units.bytes(MAX_READ_BYTES)
                        + ", but a value must have at most 1 MiB");
            }
            return ByteString.copyFrom(read);
        }
    }
}
