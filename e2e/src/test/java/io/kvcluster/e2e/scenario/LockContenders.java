package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code kv lock} processes in a loop. Their commands append their token to one file every 50 ms, so any overlap
 * appears as a token that decreases.
 */
final class LockContenders implements AutoCloseable {
    private static final int KILLED = 137;
    private static final int LOST = 123;

    /**
     * One command in five outlasts a renewal. The command that takes the file "volunteer" ignores SIGTERM and never
     * finishes by itself.
     */
    private static final String COMMAND = """
            ticks=$((KV_FENCING_TOKEN / 65536 % 5 == 0 ? 60 : 8))
            if mv volunteer volunteered 2> /dev/null; then
                trap '' TERM
                ticks=6000
                echo "$PPID $KV_FENCING_TOKEN" > victim.new && mv victim.new victim
            fi
            while [ $((ticks -= 1)) -ge 0 ]; do echo "$KV_FENCING_TOKEN" >> tokens || exit; sleep 0.05; done
            """;

    private final Path directory;
    private final Duration patience;
    private final ProcessBuilder kv;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> loops = new ArrayList<>();
    private final Map<Long, Process> running = new ConcurrentHashMap<>();
    private final Set<Long> killed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger losses = new AtomicInteger();

    LockContenders(Cluster cluster, Path directory, Duration ttl, int count) throws IOException {
        this.directory = directory;
        this.patience = cluster.target().patience();
        Files.createFile(directory.resolve("tokens"));
        String servers = cluster.nodes().stream()
                .map(node -> node.address().grpc().toString())
                .collect(Collectors.joining(","));
        kv = KvCommand.java(KvMain.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
        kv.command().add(1, "-XX:TieredStopAtLevel=1");
        kv.command().addAll(List.of("lock", "contended", "--server", servers, "--ttl", ttl.toSeconds() + "s"));
        kv.command().addAll(List.of("--timeout", patience.toSeconds() + "s", "--", "sh", "-c", COMMAND));
        for (int i = 0; i < count; i++) {
            loops.add(threads.submit(this::contend));
        }
    }

    private boolean contend() throws IOException {
        while (true) {
            Process process = kv.start();
            running.put(process.pid(), process);
            try {
                int code = process.waitFor();
                if (code == LOST) {
                    losses.incrementAndGet();
                } else {
                    assertThat(code).as(this::output).isEqualTo(killed.remove(process.pid()) ? KILLED : 0);
                }
            } catch (InterruptedException _) {
                process.destroy();
                process.onExit().join();
                return true;
            } finally {
                running.remove(process.pid());
            }
        }
    }

    /** Kills the next holder's {@code kv} process, and returns the time until another command starts. */
    Duration killHolder() throws IOException {
        Path victim = directory.resolve("victim");
        Files.createFile(directory.resolve("volunteer"));
        awaitProgress("a holder volunteers", () -> Files.exists(victim));
        List<Long> pidAndToken = Stream.of(Files.readString(victim).strip().split(" ", -1))
                .map(Long::valueOf)
                .toList();
        Files.delete(victim);
        killed.add(pidAndToken.getFirst());
        long killedAt = System.nanoTime();
        Objects.requireNonNull(running.get(pidAndToken.getFirst())).destroyForcibly();
        awaitProgress(
                "the next holder starts", () -> holders().stream().anyMatch(token -> token > pidAndToken.getLast()));
        return Duration.ofNanos(System.nanoTime() - killedAt);
    }

    void awaitHandovers(int count) throws IOException {
        int goal = holders().size() + count;
        awaitProgress(count + " more holders", () -> holders().size() >= goal);
    }

    private void awaitProgress(String description, Callable<Boolean> condition) {
        await(description).atMost(patience).pollInterval(Cluster.POLL).until(() -> {
            for (Future<?> loop : loops) {
                if (loop.isDone()) {
                    loop.get();
                }
            }
            return condition.call();
        });
    }

    /** The tokens in the order of their use, without consecutive repetitions. */
    List<Long> holders() throws IOException {
        String text = Files.readString(directory.resolve("tokens"));
        List<Long> holders = new ArrayList<>();
        text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Long::valueOf).forEach(token -> {
            if (holders.isEmpty() || !holders.getLast().equals(token)) {
                holders.add(token);
            }
        });
        return holders;
    }

    /** The number of commands that were terminated because their lease could not be renewed. */
    int losses() {
        return losses.get();
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
