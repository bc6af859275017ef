package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.BackupProgress;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to complete a backup. It alternates between a worker and the loop.
 *
 * <p><b>Must</b>: the manifest is written only after every object of the plan was read back and decoded, and a sample of the live keys
 * was found in them. A successful upload does not prove that a restore works.
 */
final class BackupJob implements PlanWalk.Visitor {

    private interface Step {
        void run() throws IOException;
    }

    private final BackupServices services;
    private final Environment.Worker worker;
    private final Ring ring;
    private final ClusterArchive cluster;
    private final JobArchive archive;
    private final long rpoMillis;
    private final CompleteBackupRequest request;
    private final long notBeforeMillis;
    private final long random;
    private final Consumer<CompleteBackupResponse> done;
    private final List<Archive.Entry> objects = new ArrayList<>();
    private @Nullable KeySample sample;
    private long records;
    private volatile BackupProgress progress = BackupProgress.getDefaultInstance();

    /**
     * @param arrivedMillis the HLC time at which this node first got the request
     * @param random makes the manifest's name unique
     */
    BackupJob(
            BackupServices services,
            Environment.Worker worker,
            Ring ring,
            Archiver.Target target,
            CompleteBackupRequest request,
            long arrivedMillis,
            long random,
            Consumer<CompleteBackupResponse> done) {
        this.services = services;
        this.worker = worker;
        this.ring = ring;
        this.archive = new JobArchive(target.archive(), services.environment()::sleep);
        this.rpoMillis = target.settings().rpo().toMillis();
        this.cluster = new ClusterArchive(archive, ring.clusterId());
        this.request = request;
        // Must: the points began after the request arrived. After the clocks are set back, old ones are later than its
        // creation.
        // The last limit keeps the search short while a partition is not being archived.
        this.notBeforeMillis = Math.max(
                Math.max(request.getCreatedMillis(), arrivedMillis + 1),
                services.millis() - 2 * target.settings().rpo().toMillis());
        this.random = random;
        this.done = done;
    }

    /** Thread-safe. */
    BackupProgress progress() {
        return progress.toBuilder().setDelay(archive.progress().getDelay()).build();
    }

    void start() {
        onWorker(this::findPlan);
    }

    private void onWorker(Step step) {
        boolean started = worker.offer(() -> {
            try {
                step.run();
            } catch (IOException failure) {
                fail(ArchiveProblems.of(failure));
            }
        });
        if (!started) {
            fail(ArchiveProblems.of(ArchiveProblem.Kind.NOT_READY, "the node is busy or shutting down"));
        }
    }

    private void findPlan() throws IOException {
        for (String manifest : cluster.manifestsOf(request.getName())) {
            if (ArchiveLayout.millisOf(manifest) == request.getCreatedMillis()) {
                complete(cluster.manifest(manifest));
                return;
            }
        }
        Optional<List<RecoveryPoint>> points = new PointSearch(
                        cluster, chunk -> chunk.recoveryEpoch() == ring.recoveryEpoch())
                .newest(notBeforeMillis);
        if (points.isEmpty() || points.get().stream().anyMatch(this::awaitsLink)) {
            done.accept(
                    CompleteBackupResponse.newBuilder().setProgress(progress).build());
            return;
        }
        progress = progress.toBuilder().setVerifying(true).build();
        ClusterDescriptor.read(cluster);
        RestorePlan plan = RestorePlan.of(cluster.archive(), ring.clusterId(), points.get());
        progress = progress.toBuilder().setTotalBytes(plan.bytes()).build();
        services.loop().post(() -> {
            sample = new KeySample(services, ring, plan, sampled -> {
                if (sampled) {
                    onWorker(() -> verify(plan));
                } else {
                    fail(ArchiveProblems.of(
                            ArchiveProblem.Kind.NOT_READY,
                            "the live keys cannot be read for the comparison, because too few replicas are available"));
                }
            });
            sample.start();
        });
    }

    /** During an outage of the link, the backup completes with an earlier time. It may be the last chance to take one. */
    private boolean awaitsLink(RecoveryPoint point) {
        return point.completeUntilMillis() < request.getCreatedMillis() && point.linkLagMillis() < rpoMillis;
    }

    private void verify(RestorePlan plan) throws IOException {
        KeySample live = Objects.requireNonNull(sample);
        PlanWalk.records(cluster.archive(), plan.parts()).finish(this);
        Optional<String> missing = live.firstMissing();
        if (missing.isPresent()) {
            fail(ArchiveProblems.of(
                    ArchiveProblem.Kind.DAMAGED, "the archive lacks the current value of key " + missing.get()));
            return;
        }
        BackupManifest manifest = new BackupManifest(request.getExpiresMillis(), plan, records, live.size(), objects);
        String name = cluster.layout().backup(request.getName(), request.getCreatedMillis(), random);
        cluster.archive().put(name, new ObjectFormat.Writer().finish(manifest));
        complete(cluster.manifest(name));
    }

    @Override
    public void onObject(String name, long bytes) {
        objects.add(new Archive.Entry(name, bytes));
    }

    @Override
    public void onSection(int partition, int bytes) {
        progress = progress.toBuilder()
                .setVerifiedBytes(progress.getVerifiedBytes() + bytes)
                .build();
    }

    @Override
    public void onRecord(RecordImporter.Item item) {
        records++;
        Objects.requireNonNull(sample).onArchived(item.key(), item.record());
    }

    private void complete(BackupManifest manifest) {
        done.accept(CompleteBackupResponse.newBuilder()
                .setCompleted(manifest.summary())
                .build());
    }

    /** Verification stops at the first damage, so every partition gets a new snapshot. */
    private void fail(ArchiveProblem problem) {
        ArchiveProblem.Builder reported = problem.toBuilder();
        if (problem.getKind() == ArchiveProblem.Kind.DAMAGED) {

            IntStream.range(0, ring.partitions()).forEach(reported::addPartitions);
        }
        done.accept(CompleteBackupResponse.newBuilder().setProblem(reported).build());
    }
}
