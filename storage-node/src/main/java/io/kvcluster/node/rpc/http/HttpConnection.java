package io.kvcluster.node.rpc.http;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The properties of a client's connection.
 *
 * @param clientCertificates the chain that the client presented; may be empty
 * @param local whether the client is on this machine or uses a port forward
 */
record HttpConnection(
        Kind kind, List<X509Certificate> clientCertificates, String remoteHost, int localPort, boolean local) {
    enum Kind {
        HTTP,
        HTTPS,
        HTTP_ON_HTTPS_PORT
    }

    boolean isSecure() {
        return kind == Kind.HTTPS;
    }
}
