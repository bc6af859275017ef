package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ReplicationOption;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "expire",
        mixinStandardHelpOptions = true,
        description = {
            "Set or remove the time to live of a value.",
            "The value gets a new version. The command fails if the key has no value."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ExpireCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private StrongLevelOption consistency;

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

    @Parameters(paramLabel = "KEY", description = "The key, 1 to 4096 bytes.")
    private String key;

    @Option(names = "--base64", description = "Decode KEY from base64.")
    private boolean base64;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "The new time to live, from 1ms to 3650d. Required unless --persist is set.")
    private @Nullable Duration ttl;

    @Option(names = "--persist", description = "Remove the expiry time.")
    private boolean persist;

    @Override
    public Integer call() throws IOException {
        if (persist == (ttl != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    persist ? "specify --ttl or --persist, not both" : "--ttl or --persist is missing");
        }
        ByteString name = database.key("KEY", ByteString.copyFrom(Outcomes.bytes(key, base64)));
        Txn.Builder txn =
                persist ? Txn.builder().persist(name) : Txn.builder().expire(name, TtlArgument.checked(spec, ttl));
        TxnOutput printer = new TxnOutput(output, "expiry change of", name, exitCodes, idempotency);
        try (KvClient client = connection.open()) {
            TxnOutcome outcome = printer.send(
                    client, lock.addTo(txn.build()), replication.applyTo(connection.options(consistency.level())));
            if (!(outcome instanceof TxnOutcome.Applied applied)) {
                return printer.printFailure(outcome);
            }
            TxnResult result = applied.results().getFirst();
            if (!result.found()) {
                return printNotFound(name);
            }
            String expiry = result.expiresAt().map(time -> "expires at " + time).orElse("never expires");
            output.result(printer.json(applied), out -> out.println("'" + KeyText.of(name) + "' " + expiry));
            return ExitCode.OK;
        }
    }

    private int printNotFound(ByteString name) {
        GetOutcome absent = new GetOutcome.NotFound(ByteString.EMPTY);
        output.result(Outcomes.json(name, absent).without("context"), _ -> {});
        if (output.isHumanReadable()) {
            Outcomes.printError(output, "expiry change of", name, absent);
        }
        return exitCodes.negative();
    }
}
