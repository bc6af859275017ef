package io.kvcluster.node.warmup;

import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.telemetry.NodeMetrics;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairServiceGrpc;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.ring.RingJson;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Trains the AOT cache at build time. With {@code -XX:AOTCacheOutput}, the JVM saves its loaded and linked classes and
 * its method profiles (JEP 483 and 515), so later starts compile hot methods immediately and only once.
 *
 * <p>It runs the warm-up's workload with every feature on: mutual TLS, both kinds of tokens, plaintext clients, and the
 * Redis port with scripts. It also makes the calls of the operator.
 */
public final class Training {
    public static final RedisSettings REDIS = new RedisSettings(false, false, false, true);

    private static final int ROUNDS = 150;

    /** A busy machine runs fewer rounds, but at least one for each kind of caller. */
    private static final int MAX_SECONDS = 40;

    private static final int MIN_ROUNDS = 3;

    private Training() {}

    /**
     * Throws if a request is rejected, or if every round has failed requests.
     *
     * @param directory an empty directory for the certificates
     */
    public static void run(Path directory, ScratchNode.Starter starter) throws Exception {
        TrainingCertificates certificates = TrainingCertificates.issue(new FileDisk(directory));
        SecuritySettings settings = SecuritySettings.newBuilder()
                .setRevision(1)
                .setPeerTls(PeerTlsStage.STRICT)
                .setClientAuth(ClientAuthMode.PERMISSIVE)
                .addAccess(AccessRule.newBuilder().setServiceAccount("training/client"))
                .build();
        SecurityVolume volume = SecurityVolume.parse(new SecurityVolume(
                        settings,
                        certificates.node(),
                        List.of(certificates.ca()),
                        Optional.empty(),
                        List.of(),
                        Optional.empty())
                .files());
        volume.requireUsableAt(
                Instant.ofEpochMilli(SystemEnvironment.systemClock().wallMillis()));
        var _ = new NodeMetrics("training", "training", "").withJvmMetrics().render("");
        Thread main = Thread.currentThread();
        ScratchRun.with(
                new ScratchRun.Setup(directory.toString(), starter, Optional.of(volume), Optional.of(REDIS)),
                _ -> main.interrupt(),
                run -> {
                    callAsOperator(run, certificates);
                    callAsAdministrator(run);
                    runRounds(run.rounds());
                });
    }

    private static void callAsOperator(ScratchRun run, TrainingCertificates certificates) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        ScratchNode.HOST,
                        run.nodes().getFirst().ports().peer(),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(TlsManagers.trustManager(List.of(certificates.ca())))
                                .keyManager(TlsManagers.keyManager(certificates.operator()))
                                .build())
                .overrideAuthority(TlsNames.NODE)
                .proxyDetector(_ -> null)
                .build();
        try {
            var admin = NodeAdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Client.TIMEOUT_SECONDS, TimeUnit.SECONDS);
            Object _ =
                    admin.watchStatus(WatchStatusRequest.getDefaultInstance()).next();
            Object _ = admin.pushRing(
                    PushRingRequest.newBuilder().setRing(run.ring().table()).build());
            Object _ = RingJson.read(RingJson.write(run.ring().table()));
        } finally {
            channel.shutdownNow();
        }
    }

    private static void callAsAdministrator(ScratchRun run) throws Exception {
        ScratchNode node = run.nodes().getFirst();
        try (HttpClient client = new HttpClient(run.admin(), node)) {
            client.readStatusPages();
        }
        ManagedChannel channel = run.admin().grpc(node);
        try {
            Object _ = RepairServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Client.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .startRepair(RepairRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void runRounds(Rounds rounds) throws Exception {
        long deadline = SystemEnvironment.systemClock().nanos() + TimeUnit.SECONDS.toNanos(MAX_SECONDS);
        boolean succeeded = false;
        for (int i = 0; i < ROUNDS; i++) {
            succeeded |= rounds.run() == 0;
            if (succeeded
                    && i + 1 >= MIN_ROUNDS
                    && SystemEnvironment.systemClock().nanos() - deadline > 0) {
                return;
            }
        }
        if (!succeeded) {
            throw new IllegalStateException("every round of the workload had failed requests");
        }
    }
}
