package io.kvcluster.e2e.cluster;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/** The JSSE settings for {@link Credentials}. */
public final class ClientTls {
    private ClientTls() {}

    public static SSLContext context(Credentials credentials) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    credentials.certificate().stream()
                            .map(TlsManagers::keyManager)
                            .toArray(KeyManager[]::new),
                    new TrustManager[] {TlsManagers.trustManager(credentials.trust())},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to create a TLS context", e);
        }
    }

    /** JSSE verifies the name that it sends in SNI, so the connection can go to a pod's address. */
    public static SSLParameters parameters(Credentials credentials) {
        SSLParameters parameters = new SSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(credentials.serverName())));
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return parameters;
    }
}
