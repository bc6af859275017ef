package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchException;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.PrefixHint;
import io.kvcluster.client.cli.common.Remedies;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = {
            "Print the changes of a key or a prefix.",
            "Each event is one line with tab-separated fields: put KEY VALUE, delete KEY, reset or synced. With -o json, each line is an object with versions and resume tokens. Rapid changes of a key are coalesced, and events may repeat.",
            "The command reconnects until it is stopped. --timeout limits only the first connection."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class WatchCommand implements Callable<Integer> {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "KEY", description = "The key (1 to 4096 bytes), or the prefix if --prefix is set.")
    private String key;

    @Option(names = "--base64", description = "Decode KEY from base64.")
    private boolean base64;

    @Option(
            names = "--prefix",
            converter = PrefixFlag.OfWatch.class,
            description = "Watch every key that starts with KEY. An empty KEY matches all keys.")
    private boolean prefix;

    @Option(
            names = "--list",
            description = "Print all current values first, and again if the watch cannot continue without a gap.")
    private boolean list;

    @Option(
            names = "--resume",
            paramLabel = "TOKEN",
            defaultValue = "",
            description =
                    "Continue an earlier watch on the same key or prefix. With --list, list only if TOKEN is too old.")
    private String resume;

    @Option(names = "--keys-only", description = "Omit values.")
    private boolean keysOnly;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "0",
            description = "Exit after N put or delete events. Default: 0 (no limit).")
    private long count;

    @Override
    public Integer call() throws InterruptedException {
        if (count < 0) {
            throw new IllegalArgumentException("--count is " + count + ", but must be 1 or more, or 0 for no limit");
        }
        ByteString typed = ByteString.copyFrom(Outcomes.bytes(key, base64));
        KeySelection selection = database.keyOrPrefix(typed, prefix);
        ByteString target = selection.prefix();
        WatchOptions options = new WatchOptions(target, prefix, list, resume, !keysOnly, connection.timeout());
        WatchPrinter printer = new WatchPrinter(output, database, keysOnly, resume);
        Thread onSignal = new Thread(printer::stop, "kv-watch-stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (KvClient client = connection.open();
                Watch watch = client.watch(options)) {
            if (output.stream() instanceof StandardOutput standard) {
                standard.onClosedPipe(() -> Runtime.getRuntime().halt(ExitCode.OK));
            }
            if (prefix) {
                // A watch cannot know whether a later key will match.
                PrefixHint.explainWildcard(output, target);
            }
            follow(watch, selection, printer);
            return ExitCode.OK;
        } catch (WatchException e) {
            throw failure(target, e);
        } finally {
            removeHook(onSignal);
        }
    }

    private void follow(Watch watch, KeySelection selection, WatchPrinter printer) throws InterruptedException {
        watch.onReconnect(printer::reconnecting);
        for (long changes = 0; count == 0 || changes < count; ) {
            WatchEvent event = watch.next();
            if ((event instanceof WatchEvent.Put put && !selection.includes(put.key()))
                    || (event instanceof WatchEvent.Delete delete && !selection.includes(delete.key()))) {
                continue;
            }
            if (event instanceof WatchEvent.Synced) {
                printer.synced(watch.address());
            }
            if (!printer.print(event)) {
                // KvMain reports any other failed write.
                if (output.stream() instanceof StandardOutput standard) {
                    standard.ignoreClosedPipe();
                }
                return;
            }
            if (!(event instanceof WatchEvent.Checkpoint)) {
                changes++;
            }
        }
    }

    private Errors.CommandFailure failure(ByteString target, WatchException e) {
        String message = "cannot watch '" + KeyText.abbreviated(target) + "': "
                + Remedies.explain(String.valueOf(e.getMessage()), e.reason());
        if (e instanceof WatchException.HistoryGone) {
            message += "\nAdd --list to start again from the current values.";
        }
        return new Errors.CommandFailure(
                e instanceof WatchException.InvalidParameter ? ExitCode.USAGE : ExitCode.FAILED, message);
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // A signal has already started the hook.
        }
    }
}
