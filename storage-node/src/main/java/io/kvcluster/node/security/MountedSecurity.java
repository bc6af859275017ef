package io.kvcluster.node.security;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the mounted security volume. Changed files are adopted only as a complete, valid set. */
public final class MountedSecurity {
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(MountedSecurity.class);

    /** Supplies the volume's files by name. May block. */
    public interface Source {
        Map<String, String> read() throws IOException;
    }

    private final Source source;
    private final Clock clock;
    private final Runnable onFailure;
    private @Nullable Map<String, String> adopted;
    private volatile String problem = "";

    /** @param onFailure runs for each attempt that fails */
    public MountedSecurity(Source source, Clock clock, Runnable onFailure) {
        this.source = source;
        this.clock = clock;
        this.onFailure = onFailure;
    }

    /** Returns why the mounted files are not in use, or an empty string. Thread-safe. */
    public String problem() {
        return problem;
    }

    /** Returns the volume if its files are valid and have changed since it was last returned. Blocks. */
    public Optional<SecurityVolume> load() {
        try {
            Map<String, String> files = source.read();
            if (files.equals(adopted)) {
                problem = "";
                return Optional.empty();
            }
            SecurityVolume volume = SecurityVolume.parse(files);
            volume.requireUsableAt(Instant.ofEpochMilli(clock.wallMillis()));
            adopted = files;
            problem = "";
            LOG.info(
                    "event=security_loaded revision={} peerTls={} clientAuth={} rules={} certificateExpiry={}",
                    volume.settings().getRevision(),
                    volume.settings().getPeerTls(),
                    volume.settings().getClientAuth(),
                    volume.settings().getAccessCount(),
                    volume.node().notAfter());
            return Optional.of(volume);
        } catch (IOException | InvalidSecurityFileException failed) {
            onFailure.run();
            String reason = String.valueOf(failed.getMessage());
            if (!reason.equals(problem)) {
                problem = reason;
                LOG.warn("event=security_rejected reason=\"{}\"", reason);
            }
            return Optional.empty();
        }
    }

    /** @param loop may block */
    public void follow(NodeSecurity security, Loop loop) {
        loop.post(() -> poll(security, loop));
    }

    private void poll(NodeSecurity security, Loop loop) {
        loop.schedule(POLL_INTERVAL.toNanos(), () -> poll(security, loop));
        load().ifPresent(security::adopt);
    }
}
