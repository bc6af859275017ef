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
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * The programs of one release.
 *
 * @param nodeClassPath the class path of the node, in the format of {@code java -cp}
 * @param classes the loader of its client library
 */
public record Release(String name, String nodeClassPath, Kv kv, ClassLoader classes) {
    /** The commit of the previous release, from which a rolling upgrade is supported. */
    public static final String PREVIOUS = "ba3064cf";

    private static final String PROJECT_PACKAGE = "io.kvcluster.";
    /** Matches the class path entries that this build produced, as opposed to libraries. */
    private static final Pattern BUILT = Pattern.compile(".*/target/(classes|test-classes|[^/]+\\.jar)/?");

    private static final Pattern TESTS = Pattern.compile(".*/(test-classes|[^/]+-tests\\.jar)/?");

    /** Runs {@code kv} with the arguments and returns its exit code. */
    public interface Kv {
        int run(PrintWriter out, PrintWriter err, String... arguments) throws ReflectiveOperationException;
    }

    public static Release current() {
        return new Release(
                "today",
                classPath(entry -> !TESTS.matcher(entry).matches()),
                KvMain::run,
                KvMain.class.getClassLoader());
    }

    /** @param folder receives the unpacked jar, and must exist for as long as the release is used */
    public static Release of(String commit, Path folder) throws IOException, ReflectiveOperationException {
        return of(commit, folder, name -> name.startsWith(PROJECT_PACKAGE));
    }

    /** The released {@code kv}, as a program that was compiled against the released client and runs with the current one. */
    public static Release kvOnCurrentClient(String commit, Path folder)
            throws IOException, ReflectiveOperationException {
        return of(
                commit,
                folder,
                Pattern.compile("io\\.kvcluster\\.client\\.[a-z]+\\..*").asMatchPredicate());
    }

    private static Release of(String commit, Path folder, Predicate<String> released)
            throws IOException, ReflectiveOperationException {
        Path jar = folder.resolve(commit + ".jar");
        try (InputStream kept = Release.class.getResourceAsStream("/earlier/" + commit + ".jar.gz")) {
            Files.copy(new GZIPInputStream(kept), jar);
        }
        List<String> path = new ArrayList<>(List.of(jar.toString()));
        path.add(classPath(entry -> !BUILT.matcher(entry).matches()));
        ClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, new HidingLoader(released));
        Method run = classes.loadClass(KvMain.class.getName())
                .getMethod("run", PrintWriter.class, PrintWriter.class, String[].class);
        return new Release(
                commit,
                String.join(File.pathSeparator, path),
                (out, err, arguments) -> (int) run.invoke(null, out, err, arguments),
                classes);
    }

    private static String classPath(Predicate<String> entries) {
        return String.join(
                File.pathSeparator,
                List.of(System.getProperty("java.class.path").split(File.pathSeparator)).stream()
                        .filter(entries)
                        .toList());
    }

    /**
     * A parent loader that hides current classes, so that they do not shadow those of the earlier release.
     */
    private static final class HidingLoader extends ClassLoader {
        private final Predicate<String> hidden;

        HidingLoader(Predicate<String> hidden) {
            super(Release.class.getClassLoader());
            this.hidden = hidden;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (hidden.test(name)) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }
}
