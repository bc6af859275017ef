package io.kvcluster.node.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.kvcluster.security.Certificates;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The certificates of one connection.
 *
 * @param local this node's certificate; empty for plaintext
 * @param remote the other side's chain; empty if it presented none
 */
record ConnectionIdentity(Optional<X509Certificate> local, List<X509Certificate> remote) {
    static final ConnectionIdentity PLAINTEXT = new ConnectionIdentity(Optional.empty(), List.of());

    static ConnectionIdentity ofAccepted(Attributes call) {
        SSLSession session = call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null
                ? PLAINTEXT
                : new ConnectionIdentity(
                        Optional.of(x509(session.getLocalCertificates()).getFirst()), remoteChain(call));
    }

    static List<X509Certificate> remoteChain(Attributes call) {
        SSLSession session = call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null ? List.of() : x509(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException noCertificate) {
            return List.of();
        }
    }

    private static List<X509Certificate> x509(Certificate[] chain) {
        return Arrays.stream(chain).map(X509Certificate.class::cast).toList();
    }

    boolean isTls() {
        return local.isPresent();
    }

    String remoteName() {
        return remote.isEmpty()
                ? "anonymous"
                : "certificate:" + Certificates.commonName(remote.getFirst()).orElse("");
    }
}
