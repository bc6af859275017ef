package io.kvcluster.e2e.testbed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The data directory of a stopped pod in local mode. */
record DataDirectory(Path path) {
    private static final String SESSION = "session";

    static DataDirectory of(KubernetesClient client, String namespace, String pod) {
        String volumeName = client.persistentVolumeClaims()
                .inNamespace(namespace)
                .withName("data-" + pod)
                .require()
                .getSpec()
                .getVolumeName();
        Path volume = Path.of(client.persistentVolumes()
                .withName(volumeName)
                .require()
                .getSpec()
                .getHostPath()
                .getPath());
        return new DataDirectory(find(volume, "store.json").getFirst().getParent());
    }

    /** Makes the next start conclude that the machine has rebooted since the last one. */
    void changeBootId() {
        try {
            FileDisk disk = new FileDisk(path);
            ObjectNode session = SmallFile.read(disk, SESSION, ObjectNode.class).orElseThrow();
            SmallFile.write(
                    disk, SESSION, session.put("bootId", UUID.randomUUID().toString()));
        } catch (IOException | StoreException e) {
            throw new IllegalStateException("failed to change the boot ID in " + path, e);
        }
    }

    /** See {@link DiskFaults#damageLog}. */
    int damageLog(String text) {
        int occurrences = 0;
        for (Path segment : find(path, ".seg")) {
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                String contents = Files.readString(segment, StandardCharsets.ISO_8859_1);
                for (int at = contents.indexOf(text); at >= 0; at = contents.indexOf(text, at + 1)) {
                    file.seek(at);
                    file.write(contents.charAt(at) ^ 1);
                    occurrences++;
                }
            } catch (IOException e) {
                throw new UncheckedIOException("failed to damage " + segment, e);
            }
        }
        return occurrences;
    }

    private static List<Path> find(Path directory, String suffix) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to list " + directory, e);
        }
    }
}
