package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KeyPage;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.KeyPages;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.PrefixHint;
import io.kvcluster.client.cli.common.Units;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One run of {@code kv delete --prefix}. It lists and deletes page by page, and stops after the first page with a failure. */
final class PrefixDelete {
    private static final int PAGE = 200;

    private final KvClient client;
    private final RequestOptions options;
    private final Output output;
    private final KeySelection selection;
    private final DatabaseOption database;
    private long deleted;
    private long failed;
    private long unknown;
    private boolean retryable = true;

    PrefixDelete(
            KvClient client, RequestOptions options, Output output, KeySelection selection, DatabaseOption database) {
        this.client = client;
        this.options = options;
        this.output = output;
        this.selection = selection;
        this.database = database;
    }

    /** Prints the keys that would be deleted. Returns the exit code. */
    int preview() throws IOException {
        ObjectNode json = Output.object().put("dryRun", true);
        ArrayNode keys = json.putArray("keys");
        long count = 0;
        for (KeyPage page = page(ByteString.EMPTY); ; page = page(page.next())) {
            count += page.keys().size();
            for (ByteString key : page.keys()) {
                if (output.isHumanReadable()) {
                    output.out().println(KeyText.of(database.name(key)));
                } else {
                    KeyText.write(keys.addObject(), key);
                }
            }
            if (output.out().checkError()) {
                return ExitCode.OK; // KvMain reports the failed write.
            }
            if (page.last()) {
                break;
            }
        }
        output.result(json.put("count", count), _ -> {});
        output.hint(Units.count(count, "key") + " would be deleted. Nothing was changed.");
        explainWildcard(count);
        return ExitCode.OK;
    }

    private void explainWildcard(long found) {
        if (found == 0) {
            PrefixHint.explainWildcard(output, selection.prefix());
        }
    }

    /** Returns the exit code. */
    int run() throws IOException {
        Deletes deletes = new Deletes(client, options);
        for (KeyPage page = page(ByteString.EMPTY); ; page = page(page.next())) {
            List<CompletableFuture<WriteOutcome>> outcomes =
                    page.keys().stream().map(deletes::delete).toList();
            for (int i = 0; i < outcomes.size(); i++) {
                count(page.keys().get(i), outcomes.get(i).join());
            }
            if (page.last() || failed + unknown > 0) {
                break;
            }
        }
        output.result(
                Output.object().put("deleted", deleted).put("failed", failed).put("unknown", unknown),
                out -> out.println(Units.count(deleted, "key") + " deleted"));
        if (failed + unknown == 0) {
            explainWildcard(deleted);
            return ExitCode.OK;
        }
        output.error("stopped after " + failed + " failed deletes and " + unknown + " with an unknown outcome"
                + (retryable ? ". Run the command again to continue" : ""));
        return unknown > 0 ? ExitCode.UNKNOWN : ExitCode.FAILED;
    }

    private void count(ByteString key, WriteOutcome outcome) {
        if (failed + unknown == 0) {
            Outcomes.printError(output, "delete of", key, outcome);
        }
        switch (outcome) {
            case WriteOutcome.Applied _ -> deleted++;
            case WriteOutcome.NotApplied refused -> {
                failed++;
                retryable &= refused.retryable();
            }
            case WriteOutcome.Unknown _ -> unknown++;
        }
    }

    private KeyPage page(ByteString after) throws IOException {
        try {
            return new KeyPages(client, selection, options.timeout()).after(after, PAGE);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "\n" + Units.count(deleted) + " keys were deleted", e);
        }
    }
}
