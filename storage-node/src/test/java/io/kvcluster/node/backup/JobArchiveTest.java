package io.kvcluster.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.seams.ArchiveBusyException;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.JobProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobArchiveTest {
    private int failures;
    private boolean refused;
    private final List<String> delays = new ArrayList<>();
    private final MemoryArchive server = new MemoryArchive();
    private final JobArchive archive = new JobArchive(server, _ -> onPause());

    private void onPause() {
        delays.add(archive.progress().getDelay());
        fail(failures - 1);
    }

    private void fail(int requests) {
        failures = requests;
        server.failWith(requests == 0 ? null : new ArchiveBusyException("slow down", refused));
    }

    @Test
    void aThrottledRequestIsRepeatedAndReported() throws IOException {
        fail(20);
        archive.put("a/b", new byte[1]);
        assertThat(server.objects()).containsKey("a/b");
        assertThat(delays).hasSize(20).containsOnly("slow down");
        assertThat(archive.progress())
                .isEqualTo(JobProgress.newBuilder().setRequests(1).build());
    }

    @Test
    void aRefusedConnectionIsRepeatedOnlyAfterASuccess() throws IOException {
        refused = true;
        fail(3);
        assertThatThrownBy(() -> archive.folders("")).hasMessage("slow down");
        fail(0);
        archive.put("a/b", new byte[1]);
        fail(3);
        assertThat(archive.folders("")).containsExactly("a");
    }

    @Test
    void aLongOutageEndsTheJob() {
        fail(JobArchive.ATTEMPTS);
        assertThatThrownBy(() -> archive.folders("")).hasMessage("slow down");
    }
}
