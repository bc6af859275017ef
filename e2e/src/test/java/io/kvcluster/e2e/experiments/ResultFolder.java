package io.kvcluster.e2e.experiments;

import io.kvcluster.e2e.testbed.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The folder for an experiment's page and plots: {@code e2e.experiment.results}, or {@code target/experiments} by
 * default.
 */
final class ResultFolder {
    private final Path folder = Path.of(Settings.text("experiment.results").orElse("target/experiments"));

    void write(String name, String text) {
        try {
            Files.createDirectories(folder);
            Path file = folder.resolve(name);
            Files.writeString(file, text);
            System.out.println("wrote " + file.toAbsolutePath().normalize());
        } catch (IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }
}
