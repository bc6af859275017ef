package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ReplicationOption;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.records.TxnFile;
import io.kvcluster.proto.kv.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "txn",
        mixinStandardHelpOptions = true,
        description = {
            "Check conditions and run operations on up to 128 keys atomically.",
            "The file has the body of POST /txn, for example:",
            "  {\"conditions\": [{\"key\": \"order/7\", \"exists\": false}],",
            "   \"operations\": [{\"type\": \"INCREMENT\", \"key\": \"stock\", \"by\": -1, \"min\": 0},",
            "                  {\"type\": \"PUT\", \"key\": \"order/7\", \"value\": \"ada\"}]}",
            "The types are GET, PUT, DELETE, INCREMENT and EXPIRE. An increment outside its bounds counts as a condition that is not met."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TxnCommand implements Callable<Integer> {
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

    @Parameters(paramLabel = "FILE", description = "File with one transaction, or - for standard input.")
    private String file;

    @Override
    public Integer call() throws IOException {
        var _ = database.number(); // An invalid number is not an error of the file.
        TxnFile request;
        try (Input in = Input.open(file)) {
            request = read(in);
        }
        RequestOptions options = replication.applyTo(connection.options(consistency.level()));
        try (KvClient client = connection.open()) {
            TxnOutcome outcome = client.txn(lock.addTo(request.txn()), idempotency.applyToTransaction(options));
            if (!(outcome instanceof TxnOutcome.Applied applied)) {
                return printFailure(request, outcome);
            }
            print(request.operations(), applied);
            return ExitCode.OK;
        }
    }

    private TxnFile read(Input in) throws IOException {
        try {
            return TxnFile.read(in, database::place);
        } catch (IOException invalid) {
            throw new IOException(
                    invalid.getMessage()
                            + "\nA transaction has the form {\"operations\": [{\"type\": \"PUT\", \"key\": \"a\", \"value\": \"1\"}]}. See kv txn --help",
                    invalid);
        }
    }

    /** Names the key of the condition or operation that failed, if one did. */
    private int printFailure(TxnFile request, TxnOutcome outcome) {
        Optional<ByteString> failed = switch (outcome) {
            case TxnOutcome.Mismatch mismatch ->
                Optional.of(request.conditionKeys().get(mismatch.index()));
            case TxnOutcome.NotApplied error
            when error.index().isPresent() && !error.reason().equals(Reason.TXN_TOO_LARGE.name()) ->
                Optional.of(request.operations().get(error.index().getAsInt()).key());
            default -> Optional.empty();
        };
        return new TxnOutput(
                        output,
                        failed.isPresent() ? "transaction with the key" : "transaction starting with",
                        failed.orElse(request.operations().getFirst().key()),
                        exitCodes,
                        idempotency)
                .printFailure(outcome);
    }

    private void print(List<TxnFile.Operation> operations, TxnOutcome.Applied applied) {
        ObjectNode json = Output.object().put("outcome", "applied").put("version", applied.version());
        ArrayNode results = json.putArray("results");
        Table table = new Table("TYPE", "KEY", "+VERSION", "VALUE");
        for (int i = 0; i < operations.size(); i++) {
            String type = operations.get(i).type();
            TxnResult result = applied.results().get(i);
            ObjectNode item = results.addObject().put("type", type);
            KeyText.write(item, operations.get(i).key());
            if (type.equals("GET") || type.equals("EXPIRE")) {
                item.put("found", result.found());
            }
            if (type.equals("INCREMENT") || (type.equals("GET") && result.found())) {
                KeyText.write(item, "value", "encoding", result.value());
            }
            if (result.version() != 0) {
                item.put("version", result.version());
            }
            KeyText.writeType(item, result.valueType());
            result.expiresAt().ifPresent(time -> item.put("expiresAt", time.toString()));
            table.row(
                    type,
                    KeyText.of(operations.get(i).key()),
                    item.path("version").asText("-"),
                    KeyText.of(result.value()));
        }
        output.result(Outcomes.noteReplay(output, applied.replayed(), json), table::print);
    }
}
