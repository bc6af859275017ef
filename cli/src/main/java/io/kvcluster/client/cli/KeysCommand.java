package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KeyPage;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.KeyPages;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.PrefixHint;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "keys",
        mixinStandardHelpOptions = true,
        description = {
            "List the keys that start with a prefix.",
            "Keys are printed in byte order, one per line. The list includes every key whose write was acknowledged at quorum before the command started. Control characters and backslashes are escaped; use -o json for exact keys."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class KeysCommand implements Callable<Integer> {
    /** The largest page that a node returns. */
    private static final int PAGE = 1000;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private Output output;

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "The prefix. Default: list all keys.")
    private String prefix;

    @Option(names = "--base64", description = "Decode PREFIX and --after from base64.")
    private boolean base64;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            defaultValue = "",
            description = "List only the keys that sort after KEY.")
    private String after;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "0",
            description = "Maximum number of keys to list. Default: 0 (no limit).")
    private long limit;

    @Override
    public Integer call() throws IOException {
        if (limit < 0) {
            throw new IllegalArgumentException("--limit is " + limit + ", but must be 1 or more, or 0 for all");
        }
        if (output.isHumanReadable()) {
            ByteString next = list(key -> output.out().println(KeyText.of(database.name(key))));
            output.out().flush();
            if (!next.isEmpty()) {
                output.hint("To list more keys, add --after " + KeyText.argument(next));
            }
            return ExitCode.OK;
        }
        ObjectNode json = Output.object();
        ArrayNode keys = json.putArray("keys");
        ByteString next = list(key -> KeyText.write(keys.addObject(), key));
        KeyText.write(json, "next", "nextEncoding", next);
        output.result(json, _ -> {});
        return ExitCode.OK;
    }

    /** @return the name after which to continue if the limit was reached, otherwise empty */
    private ByteString list(Consumer<ByteString> each) throws IOException {
        KeySelection selection = database.selection("PREFIX", ByteString.copyFrom(Outcomes.bytes(prefix, base64)));
        ByteString from = database.after(ByteString.copyFrom(Outcomes.bytes(after, base64)));
        long left = limit == 0 ? Long.MAX_VALUE : limit;
        boolean found = false;
        try (KvClient client = connection.open()) {
            KeyPages pages = new KeyPages(client, selection, connection.timeout());
            while (true) {
                KeyPage page = pages.after(from, (int) Math.min(PAGE, left));
                page.keys().forEach(each);
                found |= !page.keys().isEmpty();
                // --after cannot take the empty name.
                left = Math.max(
                        left - page.keys().size(), database.name(page.next()).isEmpty() ? 1 : 0);
                if (output.out().checkError()) {
                    return ByteString.EMPTY; // KvMain reports the failed write.
                }
                if (page.last() || left == 0) {
                    if (!found) {
                        PrefixHint.explainWildcard(output, selection.prefix());
                    }
                    return database.name(page.next());
                }
                from = page.next();
            }
        }
    }
}
