package io.kvcluster.node.access;

import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a connection and a request say about their sender.
 *
 * @param certificates the client's chain, not yet validated; empty for none
 * @param authorization the Authorization header; null for none
 * @param address the client's IP address, without the port
 */
public record Evidence(
        boolean tls,
        List<X509Certificate> certificates,
        @Nullable String authorization,
        String address) {
    @Override
    public String toString() {
        return address + (tls ? " over TLS" : " in plaintext");
    }
}
