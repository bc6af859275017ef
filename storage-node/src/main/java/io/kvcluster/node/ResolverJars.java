package io.kvcluster.node;

import io.kvcluster.resolver.ConflictResolver;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads custom conflict resolvers from the jars in a directory. Each jar has its own class loader that sees only the
 * JDK and the resolver interface, so its libraries cannot conflict with the node's. An unusable jar is logged and
 * skipped; without its resolver, concurrent values remain siblings.
 */
final class ResolverJars {
    private static final Logger LOG = LoggerFactory.getLogger(ResolverJars.class);

    private ResolverJars() {}

    /** Returns the resolvers by name. */
    static Map<String, ConflictResolver> load(Path directory) {
        Map<String, ConflictResolver> found = new TreeMap<>();
        if (!Files.isDirectory(directory)) {
            return found;
        }
        for (Path jar : jars(directory)) {
            try {
                // never closed: the classes are needed until the process exits
                URLClassLoader classes = new URLClassLoader(
                        jar.getFileName().toString(), new URL[] {jar.toUri().toURL()}, new ApiClassLoader());
                for (ConflictResolver resolver : ServiceLoader.load(ConflictResolver.class, classes)) {
                    add(found, jar, resolver);
                }
            } catch (IOException | ServiceConfigurationError | LinkageError | RuntimeException broken) {
                LOG.error("event=resolver-jar-unusable jar={} reason=\"{}\"", jar, broken.toString());
            }
        }
        LOG.info("event=resolvers directory={} names={}", directory, found.keySet());
        return found;
    }

    private static void add(Map<String, ConflictResolver> found, Path jar, ConflictResolver resolver) {
        ConflictResolver twin = found.putIfAbsent(resolver.name(), resolver);
        if (twin != null) {
            LOG.error(
                    "event=resolver-twice name={} jar={} : duplicate resolver name; using the first one found",
                    resolver.name(),
                    jar);
        }
    }

    private static List<Path> jars(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            LOG.error(
                    "event=resolver-directory-unreadable directory={} reason=\"{}\"", directory, unreadable.toString());
            return List.of();
        }
    }

    /** Exposes only the JDK and the resolver interface. */
    private static final class ApiClassLoader extends ClassLoader {
        ApiClassLoader() {
            super(ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(ConflictResolver.class.getName())) {
                return ConflictResolver.class;
            }
            throw new ClassNotFoundException(name + ": a resolver jar must include all of its dependencies");
        }
    }
}
