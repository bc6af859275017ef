package io.kvcluster.kubeapi.http;

/** Called with each request before its answer, on the request's thread; must not block. */
@FunctionalInterface
public interface Audit {
    Audit NONE = (_, _, _) -> {};

    /** @param watch whether the request is a watch, whose answer has no end */
    void received(String method, String path, boolean watch);
}
