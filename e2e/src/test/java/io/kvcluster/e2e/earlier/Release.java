package io.kvcluster.e2e.earlier;

import io.kvcluster.client.cli.KvMain;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * The programs of one release.
 *
 * @param nodeClassPath as for {@code java -cp}
 * @param classes loads its client library
 */
record Release(String name, String nodeClassPath, Kv kv, ClassLoader classes) {
    private static final String OURS = "io.kvcluster.";
    /** What this build made, in contrast to libraries. */
    private static final Pattern BUILT = Pattern.compile(".*/target/(classes|test-classes|[^/]+\\.jar)/?");

    private static final Pattern TESTS = Pattern.compile(".*/(test-classes|[^/]+-tests\\.jar)/?");

    /** The command {@code kv}, from its arguments to its exit code. */
    interface Kv {
        int run(PrintWriter out, PrintWriter err, String... arguments) throws ReflectiveOperationException;
    }

    static Release today() {
        return new Release(
                "today",
                classPath(entry -> !TESTS.matcher(entry).matches()),
                KvMain::run,
                KvMain.class.getClassLoader());
    }

    /** @param folder for its unpacked classes, which are read as long as it runs */
    static Release of(String commit, Path folder) throws IOException, ReflectiveOperationException {
        Path jar = folder.resolve(commit + ".jar");
        try (InputStream kept = Release.class.getResourceAsStream("/earlier/" + commit + ".jar.gz")) {
            Files.copy(new GZIPInputStream(kept), jar);
        }
        List<String> path = new ArrayList<>(List.of(jar.toString()));
        path.add(classPath(entry -> !BUILT.matcher(entry).matches()));
        ClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, new LibrariesAlone());
        Method run = classes.loadClass(KvMain.class.getName())
                .getMethod("run", PrintWriter.class, PrintWriter.class, String[].class);
        return new Release(
                commit,
                String.join(File.pathSeparator, path),
                (out, err, arguments) -> (int) run.invoke(null, out, err, arguments),
                classes);
    }

    private static String classPath(java.util.function.Predicate<String> entries) {
        return String.join(
                File.pathSeparator,
                List.of(System.getProperty("java.class.path").split(File.pathSeparator)).stream()
                        .filter(entries)
                        .toList());
    }

    /** Today's classes would hide those of the same name. */
    private static final class LibrariesAlone extends ClassLoader {
        LibrariesAlone() {
            super(Release.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith(OURS)) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }
}
