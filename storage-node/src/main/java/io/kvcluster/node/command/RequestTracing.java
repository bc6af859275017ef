package io.kvcluster.node.command;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects client requests to the caller's trace. No method takes a path or a query, because both can contain keys. */
public interface RequestTracing {
    RequestTracing OFF = new RequestTracing() {
        @Override
        public boolean isEnabled() {
            return false;
        }

        @Override
        public HttpSpan beginHttp(
                boolean tls, String method, @Nullable String route, Function<String, Optional<String>> headers) {
            return HttpSpan.NONE;
        }

        @Override
        public void continueTrace(String traceparent, Runnable work) {
            work.run();
        }
    };

    /** False if nothing records spans. Callers then skip the other methods. */
    boolean isEnabled();

    /**
     * Starts the server span of an HTTP request and makes it current on the calling thread.
     *
     * @param route the template, such as {@code /kv/{key}}; null if no route matches
     */
    HttpSpan beginHttp(boolean tls, String method, @Nullable String route, Function<String, Optional<String>> headers);

    /** Runs the work in the trace that a W3C {@code traceparent} names. If it is empty or malformed, the work starts a new trace. */
    void continueTrace(String traceparent, Runnable work);

    /** Must be closed on the thread that started it. */
    interface HttpSpan extends AutoCloseable {
        HttpSpan NONE = new HttpSpan() {
            @Override
            public void status(int code) {}

            @Override
            public void close() {}
        };

        void status(int code);

        @Override
        void close();
    }
}
