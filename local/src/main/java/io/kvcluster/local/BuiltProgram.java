package io.kvcluster.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The JAR, libraries and AOT cache of a module, in a built checkout or an unpacked release archive. */
record BuiltProgram(Path jar, Path libraries, Path startCache) {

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
     * @param first called before the cache is created
     */
    Optional<String> startFlag(Runnable first, StartCache.Rehearsal rehearsal) {
        try (Stream<Path> files = Files.list(libraries)) {
            if (!StartCache.isFresh(
                    startCache, Stream.concat(Stream.of(jar), files).toList())) {
                if (!Files.isWritable(jar.toAbsolutePath().getParent())) {
                    return Optional.empty(); // Read-only installation: run without a cache.
                }
                first.run();
                if (!StartCache.make(startCache, rehearsal)) {
                    return Optional.empty();
                }
            }
        } catch (IOException e) {
            throw new LocalException("cannot read the program files in " + jar.getParent() + ": " + e, e);
        }
        return Optional.of("-XX:AOTCache=" + startCache);
    }
}
