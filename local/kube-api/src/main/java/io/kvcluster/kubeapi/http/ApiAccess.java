package io.kvcluster.kubeapi.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.kubeapi.error.ApiError;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which requests need the server's token. */
public final class ApiAccess {
    /** Requires no token. */
    public static final ApiAccess OPEN = new ApiAccess(Optional.empty(), Set.of());

    private static final Set<String> PUBLIC_PATHS = Set.of("version", "healthz", "livez", "readyz");

    private final Optional<String> token;
    private final Set<String> publicResources;

    private ApiAccess(Optional<String> token, Set<String> publicResources) {
        this.token = token;
        this.publicResources = Set.copyOf(publicResources);
    }

    /**
     * @param publicResources namespaced resources that can be read without the token, except for their subresources. Each
     *     is a plural name with its group, such as {@code pods} or {@code statefulsets.apps}.
     */
    public static ApiAccess requiring(String token, Set<String> publicResources) {
        return new ApiAccess(Optional.of(token), publicResources);
    }

    void check(ApiExchange call) {
        if (token.isEmpty()
                || isEqual(call.header("Authorization"), "Bearer " + token.get())
                // Over plain HTTP, kubectl omits its credentials, but sends the user that it impersonates.
                || isEqual(call.header("Impersonate-User"), token.get())
                || (call.method().equals("GET") && isPublic(call.path()))) {
            return;
        }
        throw ApiError.unauthorized("this request needs the token of the API server; use its current kubeconfig file");
    }

    private static boolean isEqual(String given, String expected) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), given.getBytes(UTF_8));
    }

    private boolean isPublic(List<String> path) {
        if (path.size() > 2 && path.get(0).equals("api")) {
            return isPublic("", path.subList(2, path.size()));
        }
        if (path.size() > 3 && path.get(0).equals("apis")) {
            return isPublic("." + path.get(1), path.subList(3, path.size()));
        }
        return path.size() == 1 && PUBLIC_PATHS.contains(path.get(0));
    }

    /** @param rest the path below the API version */
    private boolean isPublic(String groupSuffix, List<String> rest) {
        int resource = rest.size() > 2 && rest.get(0).equals("namespaces") ? 2 : 0;
        return rest.size() <= resource + 2 && publicResources.contains(rest.get(resource) + groupSuffix);
    }
}
