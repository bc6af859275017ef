package io.kvcluster.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.UnmodifiableClassException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import net.bytebuddy.agent.ByteBuddyAgent;

/**
 * Plants a fault in production code for the duration of a test (ADR 33). The patch is applied to the source text,
 * compiled in memory, and swapped into the running JVM; the original classes are restored afterwards.
 *
 * <p>The JVM can replace only method bodies, so a patch must not add or remove fields, methods or lambdas.
 */
public final class SourcePatch {
    public static final SourcePatch NONE = new SourcePatch(List.of());

    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");
    private static final AtomicBoolean INSTALLED = new AtomicBoolean();

    /** Shared, because opening the class path takes longer than compiling a patch. */
    private static final StandardJavaFileManager FILES =
            ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, null);

    private record Edit(String className, String original, String replacement) {}

    private final List<Edit> edits;

    private SourcePatch(List<Edit> edits) {
        this.edits = List.copyOf(edits);
    }

    /** @param original must occur exactly once in the source file of the top-level class; whitespace is ignored */
    public static SourcePatch replacing(String className, String original, String replacement) {
        return new SourcePatch(List.of(new Edit(className, original, replacement)));
    }

    public SourcePatch and(SourcePatch other) {
        List<Edit> both = new ArrayList<>(edits);
        both.addAll(other.edits);
        return new SourcePatch(both);
    }

    /**
     * Runs the task with the patch installed for all threads.
     *
     * @throws IllegalStateException if the patch does not apply or compile, or another patch is installed
     */
    public <T> T apply(Supplier<T> task) {
        if (edits.isEmpty()) {
            return task.get();
        }
        List<ClassDefinition> patched = compile(patchedSources());
        List<ClassDefinition> originals = patched.stream()
                .map(each -> original(each.getDefinitionClass()))
                .toList();
        if (!INSTALLED.compareAndSet(false, true)) {
            throw new IllegalStateException("another source patch is installed");
        }
        try {
            redefine(patched);
            return task.get();
        } finally {
            redefine(originals);
            INSTALLED.set(false);
        }
    }

    /**
     * Checks the patch against the source text without compiling it.
     *
     * @throws IllegalStateException if a fragment does not occur exactly once
     */
    public void checkText() {
        patchedSources();
    }

    private Map<String, String> patchedSources() {
        Map<String, String> sources = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String source = sources.computeIfAbsent(edit.className(), SourcePatch::readSource);
            String regex = TOKEN.matcher(edit.original())
                    .results()
                    .map(token -> Pattern.quote(token.group()))
                    .collect(Collectors.joining("\\s*"));
            List<MatchResult> matches =
                    Pattern.compile(regex).matcher(source).results().toList();
            if (matches.size() != 1) {
                throw new IllegalStateException("the patch no longer applies: " + edit.className() + " has "
                        + matches.size() + " occurrences of \"" + edit.original() + "\" instead of 1");
            }
            MatchResult match = matches.getFirst();
            sources.put(
                    edit.className(),
                    source.substring(0, match.start()) + edit.replacement() + source.substring(match.end()));
        }
        return sources;
    }

    /** The class is in MODULE/target/classes or MODULE/target/test-classes. */
    private static String readSource(String className) {
        try {
            Path classes = Path.of(load(className)
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            String sources = classes.endsWith("test-classes") ? "src/test/java" : "src/main/java";
            return Files.readString(
                    classes.getParent().resolveSibling(sources).resolve(className.replace('.', '/') + ".java"));
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("cannot read the source of " + className, e);
        }
    }

    private static synchronized List<ClassDefinition> compile(Map<String, String> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<JavaFileObject> units = sources.entrySet().stream()
                .map(each -> sourceFile(each.getKey(), each.getValue()))
                .toList();
        StringWriter errors = new StringWriter();
        ClassCollector output = new ClassCollector(FILES);
        List<String> options = List.of("-proc:none", "-implicit:none", "-g", "-parameters", "-cp", classPath);
        if (!compiler.getTask(errors, output, null, options, null, units).call()) {
            throw new IllegalStateException("the patch does not compile:\n" + errors);
        }
        return output.classes.entrySet().stream()
                .map(each ->
                        new ClassDefinition(load(each.getKey()), each.getValue().toByteArray()))
                .toList();
    }

    private static JavaFileObject sourceFile(String className, String source) {
        return SimpleJavaFileObject.forSource(URI.create("memory:/" + className.replace('.', '/') + ".java"), source);
    }

    private static ClassDefinition original(Class<?> type) {
        try (InputStream bytes = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return new ClassDefinition(type, bytes.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void redefine(List<ClassDefinition> classes) {
        try {
            ByteBuddyAgent.install().redefineClasses(classes.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException | UnsupportedOperationException e) {
            throw new IllegalStateException("the patch may change only method bodies", e);
        }
    }

    private static Class<?> load(String className) {
        try {
            return Class.forName(className, false, SourcePatch.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the patch no longer applies: there is no class " + className, e);
        }
    }

    private static final class ClassCollector extends ForwardingJavaFileManager<JavaFileManager> {
        final Map<String, ByteArrayOutputStream> classes = new LinkedHashMap<>();

        ClassCollector(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:/" + className + kind.extension), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return classes.computeIfAbsent(className, _ -> new ByteArrayOutputStream());
                }
            };
        }
    }
}
