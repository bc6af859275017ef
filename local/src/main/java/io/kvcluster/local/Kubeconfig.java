package io.kvcluster.local;

import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes a kubeconfig file for the embedded API server. */
final class Kubeconfig {
    private Kubeconfig() {}

    /** Only the owner can read the file. kubectl sends {@code as} over plain HTTP, and other clients send {@code token}. */
    static void write(Path file, String url, Token token) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(fresh, """
                apiVersion: v1
                kind: Config
                current-context: kvcluster-local
                clusters:
                - name: kvcluster-local
                  cluster: {server: "%1$s"}
                contexts:
                - name: kvcluster-local
                  context: {cluster: kvcluster-local, user: local, namespace: default}
                users:
                - name: local
                  user: {token: "%2$s", as: "%2$s"}
                """.formatted(url, token.reveal()));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
