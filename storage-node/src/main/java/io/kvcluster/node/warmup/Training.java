package io.kvcluster.node.warmup;

import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.Clock;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains the AOT cache at build time. With {@code -XX:AOTCacheOutput}, the JVM saves its loaded and linked classes and
 * its method profiles (JEP 483 and 515), so later starts compile hot methods immediately and only once.
 *
 * <p>It runs the warm-up's workload with every feature on: mutual TLS, both kinds of tokens, plaintext clients, and the
 * Redis port with scripts. It also makes the calls of the operator.
 */
public final class Training {
    public static final RedisSettings REDIS = new RedisSettings(true, false, false, true);

    private static final Logger LOG = LoggerFactory.getLogger(Training.class);
    private static final int ROUNDS = 15;

    /** A busy machine runs fewer rounds. */
    private static final int MAX_SECONDS = 35;

    /** About 2% of a round. A busy machine makes a few requests time out. */
    private static final int MAX_FAILURES = 20;

    private Training() {}

    /**
     * Throws if a request is rejected, or if many requests fail in every round.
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
        Clock clock = SystemEnvironment.systemClock();
        long deadline = clock.nanos() + TimeUnit.SECONDS.toNanos(MAX_SECONDS);
        List<Integer> failures = new ArrayList<>();
        ScratchRun.repeat(
                new ScratchRun.Setup(directory.toString(), starter, Optional.of(volume), Optional.of(REDIS)),
                failure -> {
                    LOG.error("event=training-node-failed", failure);
                    main.interrupt();
                },
                run -> {
                    callAsOperator(run, certificates);
                    callAsAdministrator(run);
                    failures.add(run.round().run() + run.round().sendLargeValues());
                    return failures.size() < ROUNDS && (clock.nanos() - deadline < 0 || !isUsable(failures));
                });
        if (!isUsable(failures)) {
            throw new IllegalStateException("too many requests failed in every round: " + failures);
        }
    }

    private static boolean isUsable(List<Integer> failuresByRound) {
        return Collections.min(failuresByRound) <= MAX_FAILURES;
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
}
