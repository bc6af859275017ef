package io.kvcluster.local;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.local.kubelet.AtomicDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a copy of a KvCluster's admin Secret in the state directory, for {@code kv --credentials} and curl. */
public final class AdminCredentials {
    private AdminCredentials() {}

    public static Path directory(Path stateDirectory, ClusterName name) {
        return root(stateDirectory).resolve(name.namespace() + "." + name.name());
    }

    private static Path root(Path stateDirectory) {
        return stateDirectory.resolve("credentials");
    }

    /** Updates the copies for these clusters, and deletes all others. */
    static void refresh(LocalCluster cluster, Set<ClusterName> clusters) {
        Path state = cluster.config().stateDirectory();
        Set<Path> current = new HashSet<>();
        try {
            for (ClusterName name : clusters) {
                Path directory = directory(state, name);
                current.add(directory);
                Optional<ObjectNode> secret =
                        cluster.resources().find(BuiltInKinds.SECRET, name.namespace(), name.name() + "-admin");
                if (secret.isPresent()) {
                    AtomicDirectory.write(directory, files(secret.get()));
                }
            }
            if (Files.isDirectory(root(state))) {
                try (Stream<Path> all = Files.list(root(state))) {
                    for (Path stale :
                            all.filter(each -> !current.contains(each)).toList()) {
                        AtomicDirectory.delete(stale);
                    }
                }
            }
        } catch (IOException e) {
            throw new LocalException("cannot write to " + root(state) + ": " + e, e);
        }
    }

    private static Map<String, byte[]> files(ObjectNode secret) {
        return secret.path("data").properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        file -> Base64.getDecoder().decode(file.getValue().asText())));
    }
}
