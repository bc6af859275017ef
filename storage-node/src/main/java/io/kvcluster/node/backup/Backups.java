package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveBusyException;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.BackupProgress;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.JobProgress;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import io.kvcluster.proto.backup.RenewSnapshotsResponse;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: runs the archiver, and serves the calls of {@code BackupService}. Thread-safe. */
public final class Backups {
    private static final Pattern BACKUP_NAME = Pattern.compile("[a-z0-9]([-.a-z0-9]{0,200}[a-z0-9])?");
    private static final int MAX_ARRIVALS = 256;

    private final BackupServices services;
    private final Optional<Source> source;
    private final Optional<Destination> destination;
    private final Optional<ArchiveReads> reads;

    /** The archive from which this node restores. */
    private record Source(
            Archive archive,
            Environment.Worker worker,
            Jobs<PlanRestoreRequest, PlanRestoreResponse> plans,
            Restore restore) {}

    /** The archive to which this node writes. Retention has its own worker, because a run can take long. */
    private record Destination(
            Archiver.Target target,
            Archiver archiver,
            RandomGenerator random,
            Environment.Worker backupWorker,
            Jobs<CompleteBackupRequest, CompleteBackupResponse> backups,
            Environment.Worker retentionWorker,
            Jobs<Long, ApplyRetentionResponse> retention) {}

    /** The HLC time of the first poll of each recent backup. */
    private final SequencedMap<CompleteBackupRequest, Long> arrivals = new LinkedHashMap<>();

    private @Nullable BackupJob latestBackup;
    private Supplier<JobProgress> planProgress = JobProgress::getDefaultInstance;
    private Supplier<JobProgress> retentionProgress = JobProgress::getDefaultInstance;
    private volatile boolean backupRunning;
    private volatile boolean backupRunningElsewhere;

    public Backups(
            BackupServices services,
            Optional<Archiver.Target> backup,
            Optional<Archive> restore,
            Archiver.Holds holds) {
        this.services = services;
        Environment environment = services.environment();
        Loop loop = services.loop();
        this.source = restore.map(archive -> new Source(
                archive,
                environment.newWorker("restore-plan", 1, 1),
                new Jobs<>(loop),
                new Restore(services, archive)));
        this.reads = backup.map(target -> new ArchiveReads(services, target));
        this.destination = backup.map(target -> new Destination(
                target,
                new Archiver(target, services, holds),
                environment.newRandom("backup"),
                environment.newWorker("backup", 1, 1),
                new Jobs<>(loop),
                environment.newWorker("retention", 1, 1),
                new Jobs<>(loop)));
    }

    /** Empty if the node has no backup archive. */
    public Optional<Archiver> archiver() {
        return destination.map(Destination::archiver);
    }

    public Optional<RestoreStatus> restoreStatus() {
        return source.flatMap(from -> from.restore().status());
    }

    public void planRestore(PlanRestoreRequest request, Consumer<PlanRestoreResponse> done) {
        services.loop()
                .post(() -> done.accept(source.map(from -> from.plans()
                                .poll(request, result -> {
                                    JobArchive archive = new JobArchive(from.archive(), services.environment()::sleep);
                                    planProgress = archive::progress;
                                    run(from.worker(), () -> plan(archive, request), Backups::planProblem, result);
                                })
                                .orElseGet(() -> PlanRestoreResponse.newBuilder()
                                        .setProgress(planProgress.get())
                                        .build()))
                        .orElseGet(() -> planProblem(noArchive("restore")))));
    }

    private PlanRestoreResponse plan(Archive archive, PlanRestoreRequest request) {
        try {
            return PlanRestoreResponse.newBuilder()
                    .setPlanned(new RestorePlanner(archive, request).plan(services.millis()))
                    .build();
        } catch (ArchiveBusyException busy) {
            return planProblem(ArchiveProblems.of(
                    busy.isRefused() ? ArchiveProblem.Kind.UNREACHABLE : ArchiveProblem.Kind.NOT_READY,
                    String.valueOf(busy.getMessage())));
        } catch (IOException failure) {
            return planProblem(ArchiveProblems.of(failure));
        }
    }

    private static PlanRestoreResponse planProblem(ArchiveProblem problem) {
        return PlanRestoreResponse.newBuilder().setProblem(problem).build();
    }

    public void restorePartitions(RestorePartitionsRequest request, Consumer<RestorePartitionsResponse> done) {
        services.loop().post(() -> {
            RestorePartitionsResponse.Builder response = RestorePartitionsResponse.newBuilder();
            source.map(from -> from.restore().assign(request))
                    .orElseGet(() -> Optional.of(noArchive("restore")))
                    .ifPresent(response::setProblem);
            done.accept(response.build());
        });
    }

    public void completeBackup(CompleteBackupRequest request, Consumer<CompleteBackupResponse> done) {
        Function<ArchiveProblem, CompleteBackupResponse> refusal = problem ->
                CompleteBackupResponse.newBuilder().setProblem(problem).build();
        if (!BACKUP_NAME.matcher(request.getName()).matches()) {
            done.accept(refusal.apply(ArchiveProblems.of(
                    ArchiveProblem.Kind.NOT_FOUND,
                    "name is '" + request.getName() + "', but must be a DNS name of at most 202 characters")));
            return;
        }
        withDestination(
                refusal,
                done,
                (to, ring) -> to.backups()
                        .poll(request, result -> {
                            backupRunning = true;
                            latestBackup = new BackupJob(
                                    services,
                                    to.backupWorker(),
                                    ring,
                                    to.target(),
                                    request,
                                    arrivedMillis(request),
                                    to.random().nextLong(),
                                    response -> {
                                        backupRunning = false;
                                        result.accept(response);
                                    });
                            latestBackup.start();
                        })
                        .orElseGet(() -> CompleteBackupResponse.newBuilder()
                                .setProgress(
                                        to.backups().running().equals(Optional.of(request))
                                                ? Objects.requireNonNull(latestBackup)
                                                        .progress()
                                                : BackupProgress.getDefaultInstance())
                                .build()));
    }

    private long arrivedMillis(CompleteBackupRequest request) {
        long millis = arrivals.computeIfAbsent(request, _ -> services.millis());
        if (arrivals.size() > MAX_ARRIVALS) {
            arrivals.pollFirstEntry();
        }
        return millis;
    }

    public void applyRetention(ApplyRetentionRequest request, Consumer<ApplyRetentionResponse> done) {
        withDestination(Backups::retentionProblem, done, (to, ring) -> {
            backupRunningElsewhere = request.getBackupRunning();
            return to.retention()
                    .poll(request.getWindowMillis(), result -> {
                        JobArchive archive = new JobArchive(to.target().archive(), services.environment()::sleep);
                        retentionProgress = archive::progress;
                        run(
                                to.retentionWorker(),
                                () -> retain(archive, ring, request),
                                Backups::retentionProblem,
                                result);
                    })
                    .orElseGet(() -> ApplyRetentionResponse.newBuilder()
                            .setProgress(retentionProgress.get())
                            .build());
        });
    }

    private ApplyRetentionResponse retain(Archive archive, Ring ring, ApplyRetentionRequest request) {
        Retention retention = new Retention(
                archive,
                ring.clusterId(),
                ring.partitions(),
                Duration.ofMillis(request.getWindowMillis()),
                services.millis());
        try {
            return ApplyRetentionResponse.newBuilder()
                    .setReport(retention.run(
                            request.getExpectedBackupsList(),
                            () -> request.getBackupRunning() || backupRunningElsewhere || backupRunning))
                    .build();
        } catch (IOException failure) {
            return retentionProblem(ArchiveProblems.of(failure));
        }
    }

    private static ApplyRetentionResponse retentionProblem(ArchiveProblem problem) {
        return ApplyRetentionResponse.newBuilder().setProblem(problem).build();
    }

    public void renewSnapshots(RenewSnapshotsRequest request, Consumer<RenewSnapshotsResponse> done) {
        services.loop().post(() -> {
            archiver()
                    .ifPresent(archiver ->
                            archiver.renewSnapshots(request.getPartitionsList(), request.getDamagedBeforeMillis()));
            done.accept(RenewSnapshotsResponse.getDefaultInstance());
        });
    }

    /** Serves {@code ReadArchive}. The request must be valid. */
    public void read(ReadArchiveRequest request, Consumer<ReadArchiveResponse> done) {
        services.loop().post(() -> {
            Ring ring = services.node().rings().get();
            if (reads.isEmpty()) {
                done.accept(ArchiveReads.failure(
                        "the cluster has no backups, so it has no earlier values. To undo future mistakes, set spec.backup; in local mode, run: kv backup --directory DIR",
                        false));
            } else if (!request.getBackup().isEmpty()
                    && !BACKUP_NAME.matcher(request.getBackup()).matches()) {
                done.accept(ArchiveReads.failure("backup must be a DNS name of at most 202 characters", false));
            } else if (ring == null || ring.isLoading()) {
                done.accept(ArchiveReads.failure("the node does not serve the cluster's data yet", true));
            } else if (request.getOnlyTime()) {
                done.accept(ReadArchiveResponse.newBuilder()
                        .setNowMillis(services.millis())
                        .build());
            } else {
                reads.get().serve(ring, request, done);
            }
        });
    }

    private <R> void withDestination(
            Function<ArchiveProblem, R> refusal, Consumer<R> done, BiFunction<Destination, Ring, R> call) {
        services.loop().post(() -> {
            Ring ring = services.node().rings().get();
            if (destination.isEmpty()) {
                done.accept(refusal.apply(noArchive("backup")));
            } else if (ring == null || ring.isLoading()) {
                done.accept(refusal.apply(ArchiveProblems.of(
                        ArchiveProblem.Kind.NOT_READY, "the node does not serve the cluster's data yet")));
            } else {
                done.accept(call.apply(destination.get(), ring));
            }
        });
    }

    private static <R> void run(
            Environment.Worker worker, Supplier<R> job, Function<ArchiveProblem, R> refusal, Consumer<R> result) {
        if (!worker.offer(() -> result.accept(job.get()))) {
            result.accept(refusal.apply(
                    ArchiveProblems.of(ArchiveProblem.Kind.NOT_READY, "the node is busy or shutting down")));
        }
    }

    private static ArchiveProblem noArchive(String purpose) {
        return ArchiveProblems.of(
                ArchiveProblem.Kind.NOT_READY,
                "the pod has no " + purpose + " archive yet; wait until it has restarted with the current spec");
    }
}
