package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.bulk.Levels;
import io.kvcluster.client.cli.backup.PastTime;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.PrefixHint;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.records.Bytes;
import io.kvcluster.client.records.RedisDatabases;
import io.kvcluster.proto.archive.ArchivedRecord;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.kv.Sibling;
import io.kvcluster.ring.Ring;
import java.io.Console;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv undo}. */
@Command(
        name = "undo",
        mixinStandardHelpOptions = true,
        description = {
            "Restore a key or a prefix from the backup archive into the running cluster.",
            "The command previews the changes, and asks before it applies them on a terminal. It restores deleted keys with their values, types and expiry times. Other keys change only with --overwrite or --delete-new.",
            "It skips locks, and without --include-ttl all keys with a TTL.",
            "After an interruption, repeat the command. It needs spec.backup, and on a protected cluster the permissions Undo, Read and Write for the keys, or Admin.",
            "Example: kv undo --prefix user/ --time '10 minutes ago'"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UndoCommand implements Callable<Integer> {
    private record Downloaded(ByteString key, EarlierState records, Instant time, Instant completeUntil, Clock clock) {}

    @Parameters(paramLabel = "KEY", description = "The key, or the prefix if --prefix is set.")
    private String keyText;

    @Option(
            names = "--prefix",
            description =
                    "Restore every key that starts with KEY. An empty KEY selects all keys, or those of --database.")
    private boolean prefix;

    @Option(names = "--base64", description = "Decode KEY from base64.")
    private boolean base64;

    @Option(
            names = "--time",
            paramLabel = "TIMESTAMP",
            description = "Restore the state at " + PastTime.FORMS
                    + ". Without it or --backup, a deleted key gets the value that was deleted.")
    private @Nullable String timeText;

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "Restore the state of this named backup instead of a time.")
    private @Nullable String backup;

    @Option(names = "--overwrite", description = "Also restore the keys that have another value now.")
    private boolean overwrite;

    @Option(names = "--delete-new", description = "Also delete the keys that had no value at that time.")
    private boolean deleteNew;

    @Option(
            names = "--include-ttl",
            description =
                    "Also undo keys with a TTL, such as sessions. Check the preview for the locks of Redis clients, which can look the same. Recognized locks are still skipped.")
    private boolean includeTtl;

    @Option(names = "--confirm", description = "Apply the changes without a preview.")
    private boolean confirm;

    @Option(names = "--dry-run", description = "Only preview the changes, even on a terminal.")
    private boolean dryRun;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ByteString key = selection().prefix();
        validate();
        try (KvClient client = connection.open();
                EarlierState earlier = new EarlierState()) {
            Ring ring = connection.requireRing(client);
            ArchiveReader reader = new ArchiveReader(client);
            Clock clock = reader.clock(key, prefix);
            Instant now = clock.instant();
            Instant requested = timeText == null ? now : PastTime.parsePast(timeText, now);
            InterruptedUndo interrupted = InterruptedUndo.of(ring.clusterId(), key, prefix);
            Optional<Instant> resumed = timeText == null ? Optional.empty() : interrupted.timeOf(timeText, now);
            resumed.ifPresent(time -> output.err()
                    .println("The same undo has not finished, so this one also uses the time " + time + "."));
            Instant time = resumed.orElse(requested);
            if (confirm) {
                remember(interrupted, time);
            }
            Downloaded state;
            try {
                ArchiveReader.View view = download(reader, key, time, clock, earlier);
                if (timeText != null && confirm && (overwrite || deleteNew) && view.fellBackFrom(time)) {
                    throw new IOException("the archive has no recovery point at " + time
                            + ", and the last one before it would also undo the writes since " + view.time()
                            + ". Nothing was changed. To accept that, set --time " + view.time()
                            + ", or choose a later time");
                }
                view.caveat(Optional.of(time).filter(_ -> timeText != null)).ifPresent(output.err()::println);
                Instant stateTime = view.exact() ? view.time() : backup == null ? time : view.completeUntil();
                state = new Downloaded(key, earlier, stateTime, view.completeUntil(), clock);
            } catch (IOException e) {
                if (confirm && resumed.isEmpty()) {
                    interrupted.finish();
                }
                throw e;
            }
            UndoReport report = pass(client, state, confirm);
            if (confirm) {
                interrupted.finish();
            } else if (report.selectedKeys() > 0 && agrees()) {
                remember(interrupted, time);
                report = pass(client, state, true);
                interrupted.finish();
            } else if (report.selectedKeys() > 0) {
                output.hint("Nothing was changed. To apply these changes, add --confirm"
                        + (isTimeRelative() ? ", and set --time " + time + " so that the time stays the same." : "."));
            }
            return explain(report, state);
        }
    }

    private void validate() {
        Names.checkBackup("--backup", backup);
        if (timeText != null) {
            PastTime.parse(timeText, Instant.now());
        }
        if (timeText != null && backup != null) {
            throw new IllegalArgumentException("only one of --time and --backup may be set");
        }
        if (confirm && dryRun) {
            throw new IllegalArgumentException("only one of --confirm and --dry-run may be set");
        }
        if (wantsLastValue() && (prefix || overwrite || deleteNew)) {
            throw new IllegalArgumentException((prefix ? "--prefix" : overwrite ? "--overwrite" : "--delete-new")
                    + " requires a time before the mistake, such as --time '10 minutes ago', or --backup");
        }
    }

    private boolean wantsLastValue() {
        return timeText == null && backup == null;
    }

    private boolean isTimeRelative() {
        return timeText != null
                && !PastTime.parse(timeText, Instant.EPOCH).equals(PastTime.parse(timeText, Instant.now()));
    }

    private void remember(InterruptedUndo interrupted, Instant time) {
        if (timeText != null && isTimeRelative() && !interrupted.tryBegin(timeText, time)) {
            output.err().println("If this command is interrupted, repeat it with --time " + time);
        }
    }

    private UndoReport pass(KvClient client, Downloaded state, boolean apply) throws IOException, InterruptedException {
        Set<Difference> selected = EnumSet.of(Difference.DELETED);
        if (overwrite) {
            selected.add(Difference.CHANGED);
        }
        if (deleteNew) {
            selected.add(Difference.CREATED);
        }
        UndoReport report = new UndoReport(output, selected, apply);
        // The last value of a key can be from any time.
        Instant time = wantsLastValue() ? Instant.EPOCH : state.time();
        KeyUndo keyUndo = new KeyUndo(
                client,
                connection.options(Levels.atLeastQuorum(client.ring())),
                time,
                state.clock(),
                apply ? selected : Set.of(),
                includeTtl);
        Undo undo = new Undo(keyUndo, state.records(), report);
        try (ProgressLine _ = ProgressLine.start(output.err(), undo::progress)) {
            undo.run(selection(), prefix);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + (apply ? "\nThe undo is not complete. Repeat the command to continue." : ""), e);
        }
        report.print(
                state.time(),
                state.completeUntil(),
                prefix ? List.of() : state.records().siblings(state.key()));
        return report;
    }

    private KeySelection selection() {
        ByteString name = base64 ? Bytes.base64(keyText, "KEY") : ByteString.copyFromUtf8(keyText);
        return database.keyOrPrefix(name, prefix);
    }

    private ArchiveReader.View download(
            ArchiveReader reader, ByteString key, Instant time, Clock clock, EarlierState earlier)
            throws IOException, InterruptedException {
        ReadArchiveRequest query = ReadArchiveRequest.newBuilder()
                .setKey(key)
                .setPrefix(prefix)
                .setTimeMillis(time.toEpochMilli())
                .setBackup(backup == null ? "" : backup)
                .build();
        KeySelection selection = selection();
        try (ProgressLine _ = ProgressLine.start(output.err(), reader::progress)) {
            return wantsLastValue()
                    ? reader.readLatest(query, clock, UndoCommand::hasValue, earlier)
                    : reader.read(query, record -> selection.includes(record.getKey()), earlier);
        }
    }

    private static boolean hasValue(ArchivedRecord record) {
        return !record.getSiblingsList().stream().allMatch(Sibling::getDeleted);
    }

    private boolean agrees() {
        Console console = System.console();
        if (dryRun || console == null || !console.isTerminal() || !output.isHumanReadable()) {
            return false;
        }
        String reply = console.readLine("Apply these changes? [y/N] ");
        return reply != null && reply.strip().matches("(?i)y|yes");
    }

    private int explain(UndoReport report, Downloaded state) {
        if (report.isEmpty()) {
            output.error("nothing to undo: " + describeAbsence(state));
            PrefixHint.explainWildcard(output, state.key());
            if (!prefix) {
                output.hint("To restore the keys that start with it, add --prefix.");
            }
            if (database.number().isEmpty() && RedisDatabases.isInDatabaseZero(state.key())) {
                output.hint("If a Redis client wrote it to another database than 0, add --database N.");
            }
            return ExitCode.FAILED;
        }
        if (!prefix && (report.has(Difference.LOCK) || report.has(Difference.TTL))) {
            output.error("'" + KeyText.abbreviated(state.key()) + "' was not changed, because "
                    + (report.has(Difference.LOCK)
                            ? "its value has the form of a lock. If it is not a lock, write the earlier value yourself"
                            : "it has or had a TTL, and may be a lock. If it is not a lock, add --include-ttl"));
            return ExitCode.FAILED;
        }
        if (report.selectedKeys() == 0) {
            output.hint("Nothing was changed."
                    + (wantsLastValue() && !report.has(Difference.EXPIRED)
                            ? " To restore an earlier value, set --time and --overwrite."
                            : ""));
        }
        return ExitCode.OK;
    }

    private String describeAbsence(Downloaded state) {
        String name = "'" + KeyText.abbreviated(state.key()) + "'";
        if (wantsLastValue()) {
            return "the newest snapshot and the later changes have no value of " + name
                    + ". Check the key, or set an earlier --time";
        }
        return (prefix ? "no key with the prefix " + name + " had a value" : name + " had no value")
                + (backup != null
                        ? " in backup " + backup
                        : " at " + state.time() + ". Choose another --time"
                                + (prefix ? "" : ", or omit it to restore the value that was deleted"));
    }
}
