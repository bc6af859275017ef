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
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a key, or all keys with a prefix.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DeleteCommand implements Callable<Integer> {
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

    @Parameters(paramLabel = "KEY", description = "The key (1 to 4096 bytes), or the prefix if --prefix is set.")
    private String key;

    @Option(names = "--base64", description = "Decode KEY and --if-value from base64.")
    private boolean base64;

    @Option(
            names = "--prefix",
            converter = PrefixFlag.OfDelete.class,
            description = "Delete every key that starts with KEY. The deletion is not atomic.")
    private boolean prefix;

    @Option(names = "--dry-run", description = "With --prefix, list the keys without deleting them.")
    private boolean dryRun;

    @Option(
            names = {"--context", "--causal-context"},
            paramLabel = "BASE64",
            defaultValue = "",
            description =
                    "Causal context from an earlier response. If the cluster keeps siblings, only the values that it covers are deleted. Default: delete all current values.")
    private String context;

    @Mixin
    private PreviousValueOption previous;

    @ArgGroup
    private @Nullable ConditionOptions conditionOptions;

    @Override
    public Integer call() throws IOException {
        ByteString typed = ByteString.copyFrom(Outcomes.bytes(key, base64));
        ByteString name = prefix ? typed : database.key("KEY", typed);
        RequestOptions options = replication
                .applyTo(idempotency.applyTo(connection.options(consistency.level())))
                .after(ByteString.copyFrom(Outcomes.bytes(context, true)));
        if (dryRun && !prefix) {
            throw new IllegalArgumentException("--dry-run requires --prefix");
        }
        if (prefix && name.isEmpty()) {
            throw new IllegalArgumentException(
                    "the prefix is empty, but must have at least one byte: it would match every key");
        }
        if (prefix
                && (conditionOptions != null
                        || lock.isRequired()
                        || !context.isEmpty()
                        || previous.isWanted()
                        || idempotency.isSet())) {
            throw new IllegalArgumentException(
                    "--prefix cannot be combined with --context, --get, --idempotency-key or a condition, which apply to one key");
        }
        if (lock.isRequired()
                || previous.isWanted()
                || (conditionOptions != null && conditionOptions.comparesValue())) {
            Txn txn =
                    previous.begin(name, conditionOptions, base64).delete(name).build();
            try (KvClient client = connection.open()) {
                TxnOutput printer = new TxnOutput(output, "delete of", name, exitCodes, idempotency);
                return previous.print(printer, printer.send(client, lock.addTo(txn), options));
            }
        }
        Condition condition = conditionOptions == null ? null : conditionOptions.condition();
        try (KvClient client = connection.open()) {
            if (prefix) {
                PrefixDelete delete =
                        new PrefixDelete(client, options, output, database.selection("KEY", name), database);
                return dryRun ? delete.preview() : delete.run();
            }
            if (condition != null) {
                return Outcomes.print(
                        output, "delete of", name, condition, client.deleteIf(condition, name, options), exitCodes);
            }
            WriteOutcome outcome = new Deletes(client, options).delete(name).join();
            Outcomes.print(output, "delete of", name, outcome);
            return Outcomes.exitCode(outcome);
        }
    }
}
