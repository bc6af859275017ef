package io.kvcluster.client;

import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Verifies a server's certificate with the JDK's rules, and explains a rejection. */
final class ServerVerifier extends X509ExtendedTrustManager {
    /** The message names the cause and the fix. */
    static final class Rejection extends CertificateException {
        private static final long serialVersionUID = 1;

        Rejection(String message, CertificateException cause) {
            super(message, cause);
        }
    }

    private final X509ExtendedTrustManager rules;
    private final String serverName;
    private final boolean defaultTrust;

    ServerVerifier(Credentials credentials) {
        this.rules = TlsManagers.trustManager(credentials.trust());
        this.serverName = credentials.serverName();
        this.defaultTrust = credentials.trust().isEmpty();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            rules.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw new Rejection(explain(chain, authType), e);
        }
    }

    private String explain(X509Certificate[] chain, String authType) {
        Instant now = Instant.now();
        for (X509Certificate certificate : chain) {
            if (now.isAfter(Certificates.notAfter(certificate))) {
                return "its certificate expired at " + Certificates.notAfter(certificate)
                        + "; check this machine's clock, and the condition Secured of the KvCluster";
            }
            if (now.isBefore(Certificates.notBefore(certificate))) {
                return "its certificate is not valid before " + Certificates.notBefore(certificate)
                        + "; check this machine's clock";
            }
        }
        try {
            rules.checkServerTrusted(chain, authType);
        } catch (CertificateException untrusted) {
            return "its certificate, issued by " + chain[0].getIssuerX500Principal() + ", is not trusted by "
                    + (defaultTrust ? "the JVM's default CAs" : "the credentials' " + Credentials.CA)
                    + "; use the current " + Credentials.CA + " from the cluster's ConfigMap CLUSTER-trust";
        }
        return "its certificate is not valid for the name " + serverName + "; set the credentials' "
                + Credentials.SERVER_NAME + " to one of " + Certificates.dnsNames(chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return rules.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unsupported();
    }

    private static CertificateException unsupported() {
        return new CertificateException("only a server on an SSLEngine can be verified");
    }
}
