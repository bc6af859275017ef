package io.kvcluster.kubeapi.http;

/** Called on the request thread before each request is handled. Must not block. May throw {@code ApiError} to reject the request. */
@FunctionalInterface
public interface RequestAuditor {
    RequestAuditor NONE = (_, _, _) -> {};

    /** @param watch whether the request is a long-running watch */
    void received(String method, String path, boolean watch);
}
