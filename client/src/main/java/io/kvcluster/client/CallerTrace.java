package io.kvcluster.client;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Reads the calling thread's OpenTelemetry span. The API is bound at run time, so applications need no dependency on it. Without
 * OpenTelemetry, {@link #traceparent} is a constant.
 */
final class CallerTrace {
    private static final String API = "io.opentelemetry.api.trace.";
    /** The Java agent has its own copy of the API, and traces applications that have none. */
    private static final String AGENT_API = "io.opentelemetry.javaagent.shaded." + API;

    private static final String UNSAMPLED_TRACE = "00000000000000000000000000000001";
    private static final String UNSAMPLED_SPAN = "0000000000000001";

    /** A parent whose descendants are not sampled. */
    static final String UNSAMPLED = "00-" + UNSAMPLED_TRACE + "-" + UNSAMPLED_SPAN + "-00";

    private static final @Nullable Api BOUND = bind();

    private CallerTrace() {}

    /** The current span as a W3C {@code traceparent}; empty if there is none. */
    static String traceparent() {
        return BOUND == null ? "" : BOUND.traceparent();
    }

    /** Runs the action with {@link #UNSAMPLED} as the current span. The agent would otherwise start a trace for each gRPC call. */
    static <T> T withoutSampling(Supplier<T> action) {
        return BOUND == null ? action.get() : BOUND.withoutSampling(action);
    }

    private static @Nullable Api bind() {
        Api agent = bind(AGENT_API, null);
        return agent != null ? agent : bind(API, CallerTrace.class.getClassLoader());
    }

    private static @Nullable Api bind(String prefix, @Nullable ClassLoader loader) {
        try {
            Class<?> span = Class.forName(prefix + "Span", false, loader);
            Class<?> context = Class.forName(prefix + "SpanContext", false, loader);
            MethodHandles.Lookup lookup = MethodHandles.publicLookup();
            MethodHandle current = MethodHandles.filterReturnValue(
                    lookup.findStatic(span, "current", MethodType.methodType(span)),
                    lookup.findVirtual(span, "getSpanContext", MethodType.methodType(context)));
            return new Api(
                    current.asType(MethodType.methodType(Object.class)),
                    getter(context, "isValid", boolean.class),
                    getter(context, "getTraceId", String.class),
                    getter(context, "getSpanId", String.class),
                    getter(context, "isSampled", boolean.class),
                    unsampledSpanActivator(span, context, prefix));
        } catch (ClassNotFoundException unused) {
            return null;
        } catch (ReflectiveOperationException | LinkageError e) {
            LoggerFactory.getLogger(CallerTrace.class)
                    .warn("Cannot use {}Span; operations will not join the caller's trace", prefix, e);
            return null;
        }
    }

    /** Returns {@code makeCurrent} of a span for {@link #UNSAMPLED}. */
    private static MethodHandle unsampledSpanActivator(Class<?> span, Class<?> context, String prefix)
            throws ReflectiveOperationException {
        Class<?> flags = Class.forName(prefix + "TraceFlags", false, span.getClassLoader());
        Class<?> state = Class.forName(prefix + "TraceState", false, span.getClassLoader());
        Object parent = context.getMethod("create", String.class, String.class, flags, state)
                .invoke(
                        null,
                        UNSAMPLED_TRACE,
                        UNSAMPLED_SPAN,
                        flags.getMethod("getDefault").invoke(null),
                        state.getMethod("getDefault").invoke(null));
        return MethodHandles.publicLookup()
                .unreflect(span.getMethod("makeCurrent"))
                .bindTo(span.getMethod("wrap", context).invoke(null, parent))
                .asType(MethodType.methodType(AutoCloseable.class));
    }

    private static MethodHandle getter(Class<?> owner, String name, Class<?> result)
            throws ReflectiveOperationException {
        return MethodHandles.publicLookup()
                .findVirtual(owner, name, MethodType.methodType(result))
                .asType(MethodType.methodType(result, Object.class));
    }

    private record Api(
            MethodHandle current,
            MethodHandle valid,
            MethodHandle traceId,
            MethodHandle spanId,
            MethodHandle sampled,
            MethodHandle activateUnsampled) {
        <T> T withoutSampling(Supplier<T> action) {
            try (AutoCloseable unused = (AutoCloseable) activateUnsampled.invokeExact()) {
                return action.get();
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot set the current span", e);
            }
        }

        String traceparent() {
            try {
                Object context = (Object) current.invokeExact();
                if (!(boolean) valid.invokeExact(context)) {
                    return "";
                }
                return "00-" + (String) traceId.invokeExact(context) + "-" + (String) spanId.invokeExact(context)
                        + ((boolean) sampled.invokeExact(context) ? "-01" : "-00");
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot read the current span", e);
            }
        }
    }
}
