package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @TempDir
    Path directory;

    @Test
    void readsTheRequestsOfOneUserFromTheCurrentAndTheRotatedFiles() throws IOException {
        write("audit.log", "operator", "pods", "allow");
        write("audit-2026-05-04T10-11-12.130.log", "operator", "secrets", "forbid");
        write("audit-2026-05-04T09-11-12.130.log", "earlier", "leases", "forbid");
        write("other.log", "operator", "nodes", "allow");

        AuditLog audit = AuditLog.of(directory.resolve("audit.log"), "operator");

        assertThat(audit.allowed()).containsExactly("get core/pods");
        assertThat(audit.refused()).containsExactly("get core/secrets at /secrets");
    }

    @Test
    void aMissingFileIsAnError() {
        assertThatThrownBy(() -> AuditLog.of(directory.resolve("audit.log"), "operator"))
                .hasMessageContaining("audit.log")
                .hasCauseInstanceOf(NoSuchFileException.class);
    }

    private void write(String file, String uid, String resource, String decision) throws IOException {
        Files.writeString(directory.resolve(file), """
                {"user":{"uid":"%s"},"verb":"get","objectRef":{"resource":"%s"},"requestURI":"/%s",\
                "annotations":{"authorization.k8s.io/decision":"%s"}}
                """.formatted(uid, resource, resource, decision));
    }
}
