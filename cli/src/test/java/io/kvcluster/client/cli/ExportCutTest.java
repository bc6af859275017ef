package io.kvcluster.client.cli;

import static io.kvcluster.client.FakeWatches.delete;
import static io.kvcluster.client.FakeWatches.put;
import static io.kvcluster.client.FakeWatches.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.FakeWatches;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.WatchEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fake watch reports changes as late as a node may: only to a call that resumes from an earlier token. */
@Tag("slow")
class ExportCutTest {
    private static final int ACCOUNTS = 50;
    private static final int MIDDLE_PARTITION = 8;

    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(3);
    private final List<WatchEvent> journal = new CopyOnWriteArrayList<>();
    private final AtomicInteger transfers = new AtomicInteger();

    @BeforeEach
    void fill() {
        IntStream.range(0, ACCOUNTS).forEach(i -> write("account/" + i, "1000"));
        cluster.watches().always(this::replayJournal);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void failsAndLeavesNoFileIfEveryAttemptSplitsATransfer() {
        inTheMiddleOfAttempts(Integer.MAX_VALUE, this::transfer);
        Kv export = export();
        assertThat(export.code()).as(export.out()).isEqualTo(1);
        assertThat(export.err())
                .contains("keys changed", account(true), account(false), "--prefix", "--live", "has no backups");
        assertThat(directory).isEmptyDirectory();
        assertThat(transfers).hasValue(3);
    }

    @Test
    void repeatsAnAttemptThatSplitATransfer() throws IOException {
        inTheMiddleOfAttempts(2, this::transfer);
        Kv export = export("-o", "json");
        assertThat(total(Files.readString(file()))).isEqualTo(50_000);
        assertThat(export.code()).as(export.err()).isZero();
        assertThat(export.out()).containsPattern("\"cut\" ?: ?true");
    }

    @Test
    void aKeyThatIsCreatedAndDeletedWithoutATraceIsAChange() {
        inTheMiddleOfAttempts(Integer.MAX_VALUE, () -> journal.add(delete("escrow", 0)));
        assertThat(export().err()).contains("keys changed", "escrow");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aLiveCopyAcceptsChanges() throws IOException {
        inTheMiddleOfAttempts(Integer.MAX_VALUE, this::transfer);
        Kv export = export("--live");
        assertThat(export.code()).as(export.err()).isZero();
        assertThat(export.out()).contains("(live copy)");
        assertThat(total(Files.readString(file()))).isEqualTo(50_001);
        assertThat(cluster.watches().calls()).isEmpty();
    }

    @Test
    void changesInAnotherDatabaseDoNotCount() {
        inTheMiddleOfAttempts(Integer.MAX_VALUE, () -> write("kvcluster.db.1/session", "new"));
        Kv export = export("--database=0");
        assertThat(export.code()).as(export.err()).isZero();
    }

    @Test
    void failsIfTheHistoryIsGone() {
        cluster.watches().always(call -> {
            if (call.request.getResume().isEmpty()) {
                replayJournal(call);
            } else {
                call.fail(Status.Code.FAILED_PRECONDITION, Reason.HISTORY_GONE);
            }
        });
        assertThat(export().err()).contains("no longer have the history", "--live");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void staysIncompleteIfTheWatchCannotCatchUp() {
        cluster.watches()
                .then(this::replayJournal)
                .always(call ->
                        call.send(FakeWatches.progress("0")).fail(Status.Code.UNAVAILABLE, Reason.NOT_ENOUGH_REPLICAS));
        Kv export = export("--timeout=2s");
        assertThat(export.code()).isEqualTo(1);
        assertThat(export.err()).contains("cannot be watched", "NOT_ENOUGH_REPLICAS", "--resume");
        assertThat(directory.resolve("all.jsonl.progress")).exists();
    }

    @Test
    void standardOutputReceivesOnlyACut() {
        inTheMiddleOfAttempts(4, this::transfer);
        Kv failed = exportToStandardOutput();
        assertThat(failed.code()).isEqualTo(1);
        assertThat(failed.out()).isEmpty();
        Kv repeated = exportToStandardOutput();
        assertThat(repeated.code()).as(repeated.err()).isZero();
        assertThat(total(repeated.out())).isEqualTo(50_000);
    }

    @Test
    void aResumedExportStartsAgainIfKeysChangedMeanwhile() throws IOException {
        interrupt();
        transfer();
        Kv resumed = export("--resume");
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(total(Files.readString(file()))).isEqualTo(50_000);
    }

    @Test
    void resumesOnlyWithTheSameSelectionAndNeverTurnsALiveCopyIntoACut() throws IOException {
        assertThat(interrupt("--live", "--prefix=account/").err()).contains("--prefix=account/ --live");
        assertThat(export("--resume", "--live").err()).contains("select all keys", "the prefix account/");
        assertThat(export("--resume", "--prefix=account/").err()).contains("interrupted live copy", "--live");
        assertThat(export("--resume", "--prefix=account/", "--live").code()).isZero();
        assertThat(total(Files.readString(file()))).isEqualTo(50_000);
    }

    @Test
    void weakReadsNeedALiveCopy() {
        Kv refused = export("--consistency=one");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--consistency is one", "--live");
        assertThat(export("--consistency=one", "--live").code()).isZero();
    }

    private void replayJournal(FakeWatches.Call call) {
        List<WatchEvent> events = List.copyOf(journal);
        String token = call.request.getResume();
        events.stream()
                .skip(token.isEmpty() ? events.size() : Integer.parseInt(token))
                .forEach(call::send);
        call.send(synced(Integer.toString(events.size())));
    }

    private void write(String key, String value) {
        cluster.write(key, value);
        journal.add(put(key, "", journal.size() + 1));
    }

    /** Moves 1 from an account that the export has read to one that it has not. */
    private void transfer() {
        int moved = transfers.incrementAndGet();
        write(account(true), Integer.toString(1000 - moved));
        write(account(false), Integer.toString(1000 + moved));
    }

    private String account(boolean early) {
        return IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> "account/" + i)
                .filter(key ->
                        early == (cluster.ring().partitionOf(key.getBytes(StandardCharsets.UTF_8)) < MIDDLE_PARTITION))
                .findFirst()
                .orElseThrow();
    }

    /** Runs the action when an attempt lists the middle partition. Each partition has one page from two replicas. */
    private void inTheMiddleOfAttempts(int attempts, Runnable action) {
        int pagesPerAttempt = 2 * cluster.ring().partitions();
        AtomicInteger pages = new AtomicInteger();
        cluster.nodes()
                .forEach(node -> node.editListings(_ -> {
                    int page = pages.getAndIncrement();
                    if (page % pagesPerAttempt == 2 * MIDDLE_PARTITION && page / pagesPerAttempt < attempts) {
                        action.run();
                    }
                }));
    }

    private Kv interrupt(String... options) {
        FakeNode.Behaviour refuse = new FakeNode.Behaviour.Refuse(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN);
        inTheMiddleOfAttempts(1, () -> cluster.nodes().forEach(node -> node.always(refuse)));
        Kv interrupted = export(options);
        assertThat(interrupted.code()).isEqualTo(1);
        cluster.nodes().forEach(node -> node.always(FakeNode.SERVE));
        return interrupted;
    }

    private static int total(String lines) {
        assertThat(lines).hasLineCount(ACCOUNTS);
        return lines.lines()
                .mapToInt(line -> Integer.parseInt(line.replaceAll(".*\"value\":\"(\\d+)\".*", "$1")))
                .sum();
    }

    private Kv export(String... options) {
        return Kv.run(Stream.concat(Stream.of("export", file().toString(), server()), Stream.of(options))
                .toArray(String[]::new));
    }

    private Kv exportToStandardOutput() {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        int code = KvMain.run(new KvMain(lines), new PrintWriter(err), new PrintWriter(err), "export", "-", server());
        return new Kv(code, lines.toString(StandardCharsets.UTF_8), err.toString());
    }

    private String server() {
        return "--server=" + cluster.seed(0);
    }

    private Path file() {
        return directory.resolve("all.jsonl");
    }
}
