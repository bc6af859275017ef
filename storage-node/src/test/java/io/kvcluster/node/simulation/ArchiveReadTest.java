package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.proto.archive.ArchivedRecord;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The node's side of {@code kv undo}. */
class ArchiveReadTest {
    private final BackupScript script = new BackupScript(Duration.ofHours(1));
    private final List<Key> keys = script.cluster.keys(2);

    private static ReadArchiveRequest.Builder prefix(long id, long millis) {
        return ReadArchiveRequest.newBuilder()
                .setReadId(id)
                .setKey(ByteString.copyFromUtf8("watched/"))
                .setPrefix(true)
                .setTimeMillis(millis);
    }

    private ReadArchiveResponse call(ReadArchiveRequest.Builder request) {
        List<ReadArchiveResponse> responses = new ArrayList<>();
        StrongScript.core(script.cluster.observer).backups().read(request.build(), responses::add);
        script.cluster.script.await("a response", () -> !responses.isEmpty());
        return responses.getFirst();
    }

    private List<ArchivedRecord> readAll(ReadArchiveRequest.Builder request) {
        List<ArchivedRecord> records = new ArrayList<>();
        while (true) {
            ReadArchiveResponse response = call(request);
            assertThat(response.hasPage()).as("%s", response).isTrue();
            assertThat(call(request)).as("the repeated call").isEqualTo(response);
            records.addAll(response.getPage().getRecordsList());
            if (response.getPage().getLast()) {
                return records;
            }
            request.setPage(request.getPage() + 1);
        }
    }

    @Test
    void theHighestRecordOfAKeyIsItsStateAtTheTime() {
        script.cluster.put(keys.getFirst(), "first");
        script.cluster.put(keys.getLast(), "another key");
        script.awaitUpload();
        script.cluster.put(keys.getFirst(), "second");
        long millis = script.awaitUpload();
        script.cluster.delete(keys.getFirst());
        script.awaitUpload();

        List<ArchivedRecord> records = readAll(prefix(1, millis)
                .setPrefix(false)
                .setKey(ByteString.copyFrom(keys.getFirst().bytes())));

        assertThat(records.stream()
                        .sorted(Comparator.comparing(
                                ArchivedRecord::getOrder, ByteString.unsignedLexicographicalComparator()))
                        .map(record -> record.getSiblings(0).getValue().toStringUtf8())
                        .distinct())
                .containsExactly("first", "second");
    }

    @Test
    void aNamedBackupIsReadInsteadOfATime() {
        script.cluster.put(keys.getFirst(), "backed up");
        assertThat(script.complete("named", 0).hasCompleted()).isTrue();
        script.cluster.put(keys.getFirst(), "later");
        long millis = script.awaitUpload();

        assertThat(readAll(prefix(1, millis).setBackup("named")))
                .extracting(record -> record.getSiblings(0).getValue().toStringUtf8())
                .containsOnly("backed up");
        assertThat(call(prefix(2, millis).setBackup("other")).getFailure().getMessage())
                .contains("use one of named");
    }

    @Test
    void anAbandonedReadGivesWayToTheNext() {
        for (Key key : script.cluster.keys(300)) {
            script.cluster.put(key, "x".repeat(1_000));
        }
        long millis = script.awaitUpload();
        assertThat(call(prefix(1, millis)).getPage().getRecordsCount()).isBetween(1, 299);

        assertThat(call(prefix(2, millis)).getFailure().getMessage()).contains("another undo");
        assertThat(call(prefix(1, millis).setPage(2)).getFailure().getMessage()).contains("at page 0");
        script.cluster.runForMillis(6_000);

        assertThat(readAll(prefix(2, millis)).stream()
                        .map(ArchivedRecord::getKey)
                        .distinct())
                .hasSize(300);
        assertThat(call(prefix(1, millis).setPage(1)).getFailure().getRetryable())
                .isTrue();
    }

    @Test
    void onlyATimeThatAwaitsItsUploadIsRetryable() {
        ReadArchiveResponse recent = call(prefix(1, script.millis() + 1_000));
        assertThat(recent.getFailure().getRetryable()).as("%s", recent).isTrue();

        ReadArchiveResponse early = call(prefix(2, 1));
        assertThat(early.getFailure().getMessage()).contains("before the recovery window");
        assertThat(early.getFailure().getRetryable()).isFalse();
    }
}
