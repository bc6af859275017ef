package io.kvcluster.testing;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.SplittableRandom;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** Replaces JUnit's single call of a {@link Property} method with one call per seed. */
final class PropertyRunner implements InvocationInterceptor, ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == long.class || type == Inputs.class;
    }

    /** JUnit requires an argument even for the call that is skipped. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return argument(context.getRequiredTestMethod(), 0);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
        Method method = call.getExecutable();
        run(
                context.getRequiredTestInstance(),
                method,
                method.getAnnotation(Property.class).tries(),
                System.getProperties());
    }

    static void run(Object test, Method method, int tries, Properties settings) {
        long[] seeds = seeds(method, tries, settings);
        int discarded = 0;
        for (long seed : seeds) {
            try {
                ReflectionSupport.invokeMethod(method, test, argument(method, seed));
            } catch (TestAbortedException assumptionFailed) {
                discarded++;
            } catch (Throwable failure) {
                // The command has its own line, because build/test truncates long lines.
                throw new AssertionError(
                        """
                        The try with seed %s failed. To replay it, run:
                        JAVA_TOOL_OPTIONS=-Dproperty.replay=%s make test-unit MODULE=%s TEST=%s#%s
                        %s""".formatted(seed, seed, module(), test.getClass().getSimpleName(), method.getName(), failure),
                        failure);
            }
        }
        if (discarded > 0.8 * seeds.length) {
            throw new AssertionError("%s discarded %s of %s tries; generate inputs that meet its assumptions"
                    .formatted(method.getName(), discarded, seeds.length));
        }
    }

    private static long[] seeds(Method method, int tries, Properties settings) {
        if (settings.containsKey("property.replay")) {
            return new long[] {number(settings, "property.replay", 0)};
        }
        long maxTries = number(settings, "property.maxTries", tries);
        if (maxTries < 1) {
            throw new IllegalArgumentException("property.maxTries is " + maxTries + ", but must be at least 1");
        }
        // The name gives properties that share a generator different inputs.
        long first = number(settings, "property.seed", 0) + method.getName().hashCode();
        return new SplittableRandom(first).longs(Math.min(tries, maxTries)).toArray();
    }

    private static long number(Properties settings, String name, long ifAbsent) {
        String text = settings.getProperty(name, Long.toString(ifAbsent));
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " is '" + text + "', but must be an integer", e);
        }
    }

    private static Object argument(Method method, long seed) {
        return method.getParameterTypes()[0] == long.class ? (Object) seed : new Inputs(seed);
    }

    /** Maven runs the tests of a module in its directory. */
    private static String module() {
        Path directory = Path.of("").toAbsolutePath();
        for (Path root = directory.getParent(); root != null; root = root.getParent()) {
            if (Files.exists(root.resolve("mvnw"))) {
                return root.relativize(directory).toString();
            }
        }
        return "";
    }
}
