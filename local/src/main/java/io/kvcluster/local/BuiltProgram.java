package io.kvcluster.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The JAR, libraries and AOT cache of a module, in a built checkout or an unpacked release archive. */
record BuiltProgram(Path jar, Path libraries, Path aotCache) {

    /** @throws LocalException if the module has not been built */
    static BuiltProgram of(Path home, String module) {
        Path archived = home.resolve("lib").resolve(module);
        Path target = (Files.isDirectory(archived)
                        ? archived
                        : home.resolve(module).resolve("target"))
                .toAbsolutePath()
                .normalize();
        BuiltProgram program =
                new BuiltProgram(target.resolve(module + ".jar"), target.resolve("lib"), target.resolve("start.cache"));
        if (!Files.exists(program.jar) || !Files.isDirectory(program.libraries)) {
            throw new LocalException("the " + module.replace('-', ' ') + " is not built: " + program.jar + " or "
                    + program.libraries + " is missing. Run \"make package\" first.");
        }
        return program;
    }

    String classPath() {
        return jar + ":" + libraries + "/*";
    }

    /**
     * Returns the JVM flag that selects the AOT cache, or empty if no cache is available. The first call after each
     * build creates the cache, which takes 20 to 30 seconds.
     *
     * @param beforeTraining called before the cache is created
     */
    Optional<String> aotCacheFlag(Runnable beforeTraining, AotCache.TrainingRun trainingRun) {
        try (Stream<Path> files = Files.list(libraries)) {
            if (!AotCache.isFresh(aotCache, Stream.concat(Stream.of(jar), files).toList())) {
                if (!Files.isWritable(jar.toAbsolutePath().getParent())) {
                    return Optional.empty(); // Read-only installation: run without a cache.
                }
                beforeTraining.run();
                if (!AotCache.create(aotCache, trainingRun)) {
                    return Optional.empty();
                }
            }
        } catch (IOException e) {
            throw new LocalException("cannot read the program files in " + jar.getParent() + ": " + e, e);
        }
        return Optional.of("-XX:AOTCache=" + aotCache);
    }
}
