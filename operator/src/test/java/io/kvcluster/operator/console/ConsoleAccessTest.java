package io.kvcluster.operator.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.kvcluster.security.AllowedHosts;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks access control. Requests through {@code kubectl port-forward} arrive on the pod's loopback address; all others
 * arrive on the pod IP.
 */
class ConsoleAccessTest {
    private static final Console.Access CLOSED =
            new Console.Access("0.0.0.0", 8080, true, false, Optional.empty(), AllowedHosts.DEFAULT);
    private static final Console.Access OPEN =
            new Console.Access("0.0.0.0", 8080, true, true, Optional.empty(), AllowedHosts.DEFAULT);

    private static Map<String, Object> rejection(Console.Access access, String address, String... headers)
            throws Exception {
        Headers sent = new Headers();
        sent.put("Host", List.of("localhost:8080"));
        for (int i = 0; i < headers.length; i += 2) {
            sent.put(headers[i], List.of(headers[i + 1]));
        }
        return Console.checkAccess(access, InetAddress.getByName(address), sent)
                .<Map<String, Object>>map(
                        problem -> Map.of("code", problem.reason().code(), "detail", problem.detail()))
                .orElse(Map.of());
    }

    @Test
    void allowsOnlyLoopbackUnlessOpened() throws Exception {
        assertThat(rejection(CLOSED, "127.0.0.1")).isEmpty();
        assertThat(rejection(CLOSED, "::1")).isEmpty();
        assertThat(rejection(CLOSED, "10.244.1.7"))
                .containsEntry("code", 403)
                .extractingByKey("detail")
                .asString()
                .contains("kubectl port-forward", "console.anywhere=true");
        assertThat(rejection(OPEN, "10.244.1.7")).isEmpty();
    }

    @Test
    void rejectsCrossOriginRequests() throws Exception {
        assertThat(rejection(OPEN, "127.0.0.1", "Origin", "http://localhost:8080"))
                .isEmpty();
        assertThat(rejection(OPEN, "127.0.0.1", "Origin", "https://evil.example"))
                .containsEntry("code", 403);
        assertThat(rejection(OPEN, "127.0.0.1", "Origin", "null")).containsEntry("code", 403);
    }
}
