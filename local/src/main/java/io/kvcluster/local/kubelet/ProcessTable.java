package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records on disk the processes that this cluster started. Each pod has a file with the PID, the start time in clock
 * ticks and the boot ID. Together these identify a process uniquely, so a reused PID is never mistaken for a pod.
 */
public final class ProcessTable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessTable.class);
    private static final int START_TIME_FIELD = 19; // Index in /proc/PID/stat, counted after the command name.
    private static final long KILL_SECONDS = 10;

    private final Path folder;

    public ProcessTable(Path folder) {
        this.folder = folder;
    }

    /** Records a process under a name such as {@code namespace/pod}. */
    public void record(String pod, ProcessHandle process) throws IOException {
        ObjectNode entry = Json.object()
                .put("pod", pod)
                .put("folder", folder.toAbsolutePath().toString())
                .put("pid", process.pid())
                .put("startTicks", startTicks(process.pid()))
                .put("boot", bootId());
        Path file = file(pod);
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.createDirectories(folder);
        Files.write(fresh, Json.write(entry));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    public void remove(String pod) {
        try {
            Files.deleteIfExists(file(pod));
        } catch (IOException e) {
            LOG.warn("failed to remove {}: {}", file(pod), e.getMessage());
        }
    }

    private Path file(String pod) {
        return folder.resolve(pod.replace('/', '_') + ".json");
    }

    /** Returns the recorded process of a pod ({@code namespace/name}) if it is still running. */
    public Optional<ProcessHandle> find(String pod) throws IOException {
        try {
            return findAlive(Json.parse(Files.readAllBytes(file(pod))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** A copy of the state directory also lists the processes of the original. */
    private boolean isCopied(JsonNode entry) throws IOException {
        String recorded = Json.text(entry, "folder");
        return !recorded.isEmpty() && Files.exists(Path.of(recorded)) && !Files.isSameFile(Path.of(recorded), folder);
    }

    private Optional<ProcessHandle> findAlive(JsonNode entry) throws IOException {
        if (isCopied(entry)) {
            return Optional.empty();
        }
        long pid = entry.path("pid").asLong();
        boolean same = Json.text(entry, "boot").equals(bootId())
                && !Json.text(entry, "startTicks").isEmpty()
                && Json.text(entry, "startTicks").equals(startTicks(pid));
        return same ? ProcessHandle.of(pid) : Optional.empty();
    }

    /** Kills processes left by an earlier run that was killed, and returns their number. */
    int killStale() throws IOException {
        if (!Files.isDirectory(folder)) {
            return 0;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.toString().endsWith(".json")).toList();
        }
        int killed = 0;
        for (Path file : files) {
            Optional<ProcessHandle> stale = findAlive(Json.parse(Files.readAllBytes(file)));
            if (stale.isPresent()) {
                kill(stale.get());
                killed++;
            }
            Files.delete(file);
        }
        return killed;
    }

    private static void kill(ProcessHandle process) throws IOException {
        process.destroyForcibly();
        try {
            process.onExit().get(KILL_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | java.util.concurrent.ExecutionException e) {
            throw new IOException("process " + process.pid() + " from an earlier run did not exit after SIGKILL", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the start time of a process in clock ticks since boot, or the empty string if it does not exist. */
    private static String startTicks(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[START_TIME_FIELD];
        } catch (IOException e) {
            return "";
        }
    }

    private static String bootId() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    }
}
