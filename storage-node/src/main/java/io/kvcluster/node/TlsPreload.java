package io.kvcluster.node;

import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.MountedFiles;
import io.kvcluster.security.SecurityVolume;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes the TLS libraries on another thread, while the main thread starts the rest of the node. Most of that time
 * goes into extracting and linking BoringSSL.
 */
final class TlsPreload {
    private static final Logger LOG = LoggerFactory.getLogger(TlsPreload.class);

    private TlsPreload() {}

    /** @param directory the security volume */
    static void start(Path directory) {
        Thread.ofPlatform().name("tls-preload").daemon().start(() -> preload(directory));
    }

    private static void preload(Path directory) {
        try {
            SecurityVolume.parse(MountedFiles.read(directory, SecurityVolume.FILES))
                    .requireUsableAt(Instant.now());
            var _ = OpenSsl.isAvailable();
        } catch (IOException | InvalidSecurityFileException unusable) {
            LOG.debug("The main thread reports the unusable security volume", unusable);
        }
    }
}
