package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemEnvironmentTest {
    @Test
    void closeWaitsForTheTaskOfAWorker(@TempDir Path directory) throws Exception {
        SystemEnvironment environment = new SystemEnvironment(new FileDisk(directory));
        Semaphore proceed = new Semaphore(0);
        AtomicBoolean finished = new AtomicBoolean();
        assertThat(environment.newWorker("files", 1, 1).offer(() -> {
                    proceed.acquireUninterruptibly();
                    finished.set(true);
                }))
                .isTrue();
        FutureTask<Boolean> finishedAtClose = new FutureTask<>(() -> {
            environment.close();
            return finished.get();
        });

        Thread closing = Thread.ofPlatform().start(finishedAtClose);
        await().until(() -> finishedAtClose.isDone() || closing.getState() == Thread.State.TIMED_WAITING);
        proceed.release();

        assertThat(finishedAtClose.get()).isTrue();
    }
}
