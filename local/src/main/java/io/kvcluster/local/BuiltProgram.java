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

    /** Returns the JVM flag that selects the AOT cache, or empty unless this build has one. */
    Optional<String> aotCacheFlag() {
        try (Stream<Path> files = Files.list(libraries)) {
            return AotCache.isFresh(
                            aotCache, Stream.concat(Stream.of(jar), files).toList())
                    ? Optional.of("-XX:AOTCache=" + aotCache)
                    : Optional.empty();
        } catch (IOException e) {
            throw new LocalException("cannot read the program files in " + jar.getParent() + ": " + e, e);
        }
    }

    /** Creates the AOT cache, unless this build has one or the installation is read-only. Blocks for up to minutes. */
    void createAotCache(AotCache.TrainingRun trainingRun) {
        if (aotCacheFlag().isEmpty() && Files.isWritable(jar.toAbsolutePath().getParent())) {
            var _ = AotCache.create(aotCache, trainingRun);
        }
    }
}
