package io.kvcluster.node;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.AuditLog;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.config.StandaloneConfig;
import io.kvcluster.node.peer.GrpcTransport;
import io.kvcluster.node.peer.PeerPortListener;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.NativeLibraries;
import io.kvcluster.node.security.MountedSecurity;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.telemetry.SecurityMetrics;
import io.kvcluster.proto.security.SecurityStatus;
import io.kvcluster.security.MountedFiles;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Loads the node's security volume, and creates the components that depend on it. */
final class SecurityComponents {
    private static final int MAILBOX = 1_024;

    /** Serves health checks, and nothing else, until the returned task runs. */
    interface Probes {
        Runnable start() throws IOException;
    }

    private final NodeSecurity volume;
    private final Optional<MountedSecurity> mounted;
    private final Loop loop;
    private final AuditLog audit;
    private final AccessControl access;

    private SecurityComponents(
            NodeSecurity volume,
            Optional<MountedSecurity> mounted,
            Optional<Token> onlyToken,
            Environment environment,
            SecurityMetrics metrics) {
        this.volume = volume;
        this.mounted = mounted;
        this.loop = environment.newLoop("security", MAILBOX);
        this.audit = AuditLog.start(loop, metrics::rejected);
        this.access = onlyToken.isPresent()
                ? AccessControl.requiring(onlyToken.get(), environment, loop, audit)
                : AccessControl.start(volume, environment, loop, audit);
        volume.listen(metrics::adopted);
    }

    /** For a volume that never changes. */
    static SecurityComponents of(NodeSecurity volume, Environment environment, SecurityMetrics metrics) {
        return new SecurityComponents(volume, Optional.empty(), Optional.empty(), environment, metrics);
    }

    /** For a standalone node, which has no certificates. */
    static SecurityComponents of(StandaloneConfig standalone, Environment environment, SecurityMetrics metrics) {
        return new SecurityComponents(NodeSecurity.none(), Optional.empty(), standalone.token(), environment, metrics);
    }

    /**
     * Blocks until the volume is usable, because a node that started without it would be unprotected.
     *
     * @param directory null for a node without a security volume
     */
    static SecurityComponents load(
            @Nullable Path directory,
            Environment environment,
            SecurityMetrics metrics,
            NodeHealth health,
            Probes probes)
            throws IOException {
        if (directory == null) {
            return of(NodeSecurity.none(), environment, metrics);
        }
        MountedSecurity mounted = new MountedSecurity(
                () -> MountedFiles.read(directory, SecurityVolume.FILES), environment.clock(), metrics::reloadFailed);
        Optional<SecurityVolume> first = mounted.load();
        NativeLibraries.requireTls();
        return new SecurityComponents(
                NodeSecurity.of(first.isPresent() ? first.get() : awaitValid(mounted, health, probes)),
                Optional.of(mounted),
                Optional.empty(),
                environment,
                metrics);
    }

    private static SecurityVolume awaitValid(MountedSecurity mounted, NodeHealth health, Probes probes)
            throws IOException {
        String message = health.current().message();
        Runnable stopProbes = probes.start();
        try {
            Optional<SecurityVolume> loaded = Optional.empty();
            while (loaded.isEmpty()) {
                health.recovering("the node is waiting for a valid security volume: " + mounted.problem());
                Thread.sleep(MountedSecurity.POLL_INTERVAL);
                loaded = mounted.load();
            }
            health.recovering(message);
            return loaded.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a valid security volume");
        } finally {
            stopProbes.run();
        }
    }

    NodeSecurity volume() {
        return volume;
    }

    ClientSecurity clients() {
        return new ClientSecurity(volume, access);
    }

    PeerPortListener peerPortAudit() {
        return new PeerPortListener() {
            @Override
            public void refused(String address, String identity, String method, Reason reason) {
                audit.rejected(reason, true, identity, address, "PeerPort", method);
            }

            @Override
            public void adminCall(String address, String identity, String method) {
                audit.adminCall(identity, address, method);
            }
        };
    }

    /** The thread that adopts volumes. It may block. */
    Loop loop() {
        return loop;
    }

    /** Starts adopting changed files. Call after all listeners have been registered. */
    void follow() {
        mounted.ifPresent(present -> present.follow(volume, loop));
    }

    /** Thread-safe. */
    SecurityStatus status(GrpcTransport transport) {
        SecurityStatus.Builder status = SecurityStatus.newBuilder();
        volume.current()
                .map(SecurityVolume::settings)
                .ifPresent(settings -> status.setRevision(settings.getRevision())
                        .setPeerTls(settings.getPeerTls())
                        .setClientAuth(settings.getClientAuth()));
        mounted.ifPresent(present -> status.setReloadError(present.problem()));
        // The counts are read after the revision, so they are at least as new.
        return status.setPlaintextConnections(transport.plaintextConnections())
                .setOutdatedConnections(transport.outdatedConnections())
                .build();
    }
}
