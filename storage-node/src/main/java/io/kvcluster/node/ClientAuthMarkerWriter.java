package io.kvcluster.node;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.storage.ClientAuthMarker;
import io.kvcluster.node.storage.Store;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the store's {@link ClientAuthMarker} set exactly while {@code clientAuth} is REQUIRED. It writes in the
 * background and retries, so that a full disk never delays enforcement.
 */
final class ClientAuthMarkerWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAuthMarkerWriter.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Store store;
    private final Loop loop;
    private boolean required;
    private boolean retrying;

    private ClientAuthMarkerWriter(Store store, Loop loop) {
        this.store = store;
        this.loop = loop;
    }

    /**
     * <b>Must</b>: only an administrator's choice opens a protected store. Its PVC may have lost the recorded mode, as
     * one from a snapshot has.
     *
     * @throws IOException if the node would serve a protected store to anonymous callers
     */
    static void requireProtection(NodeSecurity security, Disk disk, Path directory) throws IOException {
        Optional<SecuritySettings> settings = security.current().map(SecurityVolume::settings);
        if (settings.filter(found -> found.getClientAuth() == ClientAuthMode.REQUIRED || found.getExplicitlyOpen())
                        .isEmpty()
                && ClientAuthMarker.isSet(disk)) {
            throw new IOException("the store in " + directory + " is protected by clientAuth Required, but "
                    + (settings.isEmpty() ? "KV_SECURITY_DIR is not set" : "the cluster does not set a mode")
                    + ", so the node would serve it to anyone; set spec.security.clientAuth to Required, or to Disabled"
                    + (settings.isEmpty() ? " with peerTls Required" : "") + " to open it");
        }
    }

    /**
     * Does nothing on a node without a security volume.
     *
     * @param ringLoop the loop that calls {@link Store#adoptCluster}, which writes the same file
     */
    static void follow(NodeSecurity security, Store store, Loop ringLoop) {
        ClientAuthMarkerWriter writer = new ClientAuthMarkerWriter(store, ringLoop);
        security.listen(volume -> {
            boolean required = volume.settings().getClientAuth() == ClientAuthMode.REQUIRED;
            ringLoop.post(() -> writer.update(required));
        });
    }

    private void update(boolean value) {
        required = value;
        if (!retrying) {
            save();
        }
    }

    private void save() {
        try {
            store.saveClientAuthMarker(required);
            if (retrying) {
                LOG.info("event=client-auth-marker-saved required={}", required);
            }
            retrying = false;
        } catch (IOException failed) {
            if (!retrying) {
                LOG.warn(
                        "event=client-auth-marker-failed required={} reason=\"{}\": retrying every second",
                        required,
                        failed.toString());
            }
            retrying = true;
            loop.schedule(RETRY_NANOS, this::save);
        }
    }
}
