package io.kvcluster.node.security;

import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The key and trust managers of the client ports, for both gRPC and HTTPS. */
public final class ServerTls {
    private ServerTls() {}

    /** Presents the user-provided certificate, if there is one, unless the client asks for the fixed node name. */
    public static X509ExtendedKeyManager keyManager(SecurityVolume volume) {
        X509ExtendedKeyManager node = TlsManagers.keyManager(volume.node());
        return volume.server()
                .<X509ExtendedKeyManager>map(own -> new ServerCertificateChoice(node, TlsManagers.keyManager(own)))
                .orElse(node);
    }

    /** Only for ports whose calls pass {@code AccessControl}, which validates the client's certificate. */
    public static X509ExtendedTrustManager trustManager() {
        return new DeferredClientTrust();
    }
}
