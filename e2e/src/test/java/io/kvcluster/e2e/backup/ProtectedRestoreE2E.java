package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.security.LeakCheck;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backup and restore use the peer port and the archive, so they must work while authentication is required. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_SHARED_VOLUME)
final class ProtectedRestoreE2E {
    private final Target target;

    ProtectedRestoreE2E(Target target) {
        this.target = target;
    }

    @Test
    void aProtectedClusterIsRestoredIntoAnother() {
        Spec spec =
                Backups.threeMembers(target).requiringAuthentication(List.of()).with("resp", Map.of());
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location())) {
            Cluster source = backups.source("protected-source", spec);
            List<String> written = source.nodes()
                    .getFirst()
                    .redis("HSET hash f v", "INCR count", "EXPIRE hash 99999", "PEXPIRETIME hash");
            Instant backedUp;
            List<Write> history;
            try (LeakCheck leaks = new LeakCheck(source);
                    Workload workload = new Workload(source)) {
                workload.run(Duration.ZERO, 400);
                backedUp = backups.backUp(source, "protected-last");
                history = workload.stop();
                assertThat(workload.failures()).isEmpty();
                leaks.assertNoLeak();
            }
            backups.destroy(source);

            Cluster restored = backups.create("protected-restored", backups.restoring(spec, source, Map.of()));
            Restore.awaitCompleted(restored);
            // The history does not have these keys, so they are deleted before the comparison.
            assertThat(restored.nodes()
                            .getLast()
                            .redis("HGET hash f", "PEXPIRETIME hash", "INCR count", "DEL hash count"))
                    .containsExactly("$v", written.getLast(), ":2", ":2");
            new Restore(restored, history).assertCovers(backedUp, Instant.now());
            assertThat(restored.nodes()
                            .getFirst()
                            .plaintext()
                            .get(Workload.key(0), "")
                            .reason())
                    .isEqualTo("TLS_REQUIRED");
        }
    }
}
