package io.kvcluster.e2e.testbed;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** The commands that inject faults on one Kubernetes, from the properties file that {@code FAULTS} names. */
record FaultCommands(Map<String, Hook> hooks) {
    static final FaultCommands NONE = new FaultCommands(Map.of());

    private static final List<String> NAMES = List.of(
            "kill9",
            "pause",
            "resume",
            "apiDown",
            "apiUp",
            "partition",
            "partitionOut",
            "partitionIn",
            "slow",
            "heal",
            "fillDisk",
            "freeDisk",
            "clock",
            "nodeKill",
            "nodeStart");

    /** Rejects unknown keys, because a misspelled one would only cause scenarios to be omitted. */
    static FaultCommands read(Path file) {
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException("FAULTS is '" + file + "', but must be a readable properties file", e);
        }
        Map<String, Hook> hooks = new HashMap<>();
        for (String name : properties.stringPropertyNames()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        file + " has the key '" + name + "', but each key must be one of " + NAMES);
            }
            String command = properties.getProperty(name);
            if (!command.isBlank()) {
                hooks.put(name, new Hook(command));
            }
        }
        return new FaultCommands(Map.copyOf(hooks));
    }

    Optional<Hook> hook(String name) {
        return Optional.ofNullable(hooks.get(name));
    }
}
