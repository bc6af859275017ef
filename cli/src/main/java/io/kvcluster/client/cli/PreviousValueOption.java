package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --get} of a put or a delete, and the transaction in which such a write runs. */
final class PreviousValueOption {
    @Option(
            names = "--get",
            description =
                    "Print the value that the write replaces, as kv get does, or nothing if there is none. The write uses level strong.")
    private boolean wanted;

    boolean isWanted() {
        return wanted;
    }

    /** Returns the transaction up to the write. */
    Txn.Builder begin(ByteString key, @Nullable ConditionOptions condition, boolean base64) {
        Txn.Builder txn = condition == null ? Txn.builder() : condition.addTo(Txn.builder(), key, base64);
        return wanted ? txn.get(key) : txn;
    }

    /** Returns the exit code. */
    int print(TxnOutput printer, TxnOutcome outcome) throws IOException {
        if (!(outcome instanceof TxnOutcome.Applied applied)) {
            return printer.printFailure(outcome);
        }
        Output output = printer.output();
        ObjectNode json = printer.json(applied);
        String summary = Outcomes.summary(printer.operation(), printer.key(), TxnOutput.asWrite(applied));
        if (!wanted) {
            output.result(json, out -> out.println(summary));
            return ExitCode.OK;
        }
        TxnResult previous = applied.results().getFirst();
        if (previous.found()) {
            KeyText.write(
                    json.putObject("previous").put("version", previous.version()),
                    "value",
                    "encoding",
                    previous.value());
        }
        Optional<OutputStream> bytes = output.bytes();
        if (bytes.isPresent()) {
            previous.value().writeTo(bytes.get());
            bytes.get().flush();
        } else {
            output.result(
                    json,
                    out -> out.print(previous.found() ? KeyText.of(previous.value()) + System.lineSeparator() : ""));
            output.hint(summary);
        }
        if (!previous.found()) {
            output.hint("the key had no value");
        }
        return ExitCode.OK;
    }
}
