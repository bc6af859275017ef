package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Increment;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "increment",
        mixinStandardHelpOptions = true,
        description = {
            "Add to a counter atomically, and print its new value.",
            "A counter is a signed 64-bit integer in decimal text. A key without a value counts as 0. A result outside the bounds counts as a condition that is not met."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class IncrementCommand implements Callable<Integer> {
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

    @Option(names = "--by", paramLabel = "N", description = "The number to add, which may be negative. Default: 1.")
    private long by = 1;

    @Option(names = "--min", paramLabel = "N", description = "Change nothing if the result would be lower.")
    private long min = Long.MIN_VALUE;

    @Option(names = "--max", paramLabel = "N", description = "Change nothing if the result would be higher.")
    private long max = Long.MAX_VALUE;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description =
                    "Time to live if the counter has none, from 1ms to 3650d. A counter that already expires keeps its expiry time.")
    private @Nullable Duration ttl;

    @Override
    public Integer call() throws IOException {
        ByteString name = database.key("KEY", ByteString.copyFrom(Outcomes.bytes(key, base64)));
        Txn txn = Txn.builder()
                .increment(name, new Increment(by, min, max, TtlArgument.checked(spec, ttl)))
                .build();
        TxnOutput printer = new TxnOutput(output, "increment of", name, exitCodes, idempotency);
        try (KvClient client = connection.open()) {
            TxnOutcome outcome =
                    printer.send(client, lock.addTo(txn), replication.applyTo(connection.options(consistency.level())));
            if (!(outcome instanceof TxnOutcome.Applied applied)) {
                return printer.printFailure(outcome);
            }
            String value = applied.results().getFirst().value().toStringUtf8();
            output.result(printer.json(applied).put("value", value), out -> out.println(value));
            return ExitCode.OK;
        }
    }
}
