package io.kvcluster.node.rpc;

/** Renders the /metrics response. Thread-safe; may take several milliseconds. */
public interface MetricsView {
    /** @param accept the Accept header, which selects the format; empty if absent */
    Page render(String accept);

    record Page(String contentType, byte[] body) {}
}
