package io.kvcluster.node.backup;

import com.google.common.collect.Comparators;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveBusyException;
import io.kvcluster.proto.backup.JobProgress;
import io.kvcluster.raft.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The archive as one long job uses it. It repeats a request after a temporary failure, so that the job keeps its progress. */
final class JobArchive implements Archive {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    /** About five minutes of pauses. */
    static final int ATTEMPTS = 150;

    private interface Request<T> {
        T run() throws IOException;
    }

    private final Archive archive;
    private final Consumer<Duration> pause;
    private volatile JobProgress progress = JobProgress.getDefaultInstance();

    JobArchive(Archive archive, Consumer<Duration> pause) {
        this.archive = archive;
        this.pause = pause;
    }

    /** Thread-safe. */
    JobProgress progress() {
        return progress;
    }

    private <T> T repeat(Request<T> request) throws IOException {
        Duration delay = FIRST_PAUSE;
        for (int attempt = 1; ; attempt++) {
            try {
                T result = request.run();
                progress = JobProgress.newBuilder()
                        .setRequests(progress.getRequests() + 1)
                        .build();
                return result;
            } catch (ArchiveBusyException busy) {
                if (attempt == ATTEMPTS
                        || (busy.isRefused() && progress.getRequests() == 0)
                        || Thread.currentThread().isInterrupted()) {
                    throw busy;
                }
                progress = progress.toBuilder()
                        .setDelay(String.valueOf(busy.getMessage()))
                        .build();
                pause.accept(delay);
                delay = Comparators.min(delay.multipliedBy(2), MAX_PAUSE);
            }
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        repeat(() -> {
            archive.put(name, content);
            return name;
        });
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        return repeat(() -> archive.get(name, offset, length));
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        return repeat(() -> archive.list(folder, after));
    }

    @Override
    public List<String> folders(String parent) throws IOException {
        return repeat(() -> archive.folders(parent));
    }

    @Override
    public void delete(String name) throws IOException {
        repeat(() -> {
            archive.delete(name);
            return name;
        });
    }
}
