package io.kvcluster.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the JSSE key and trust managers for certificates in memory. */
public final class TlsManagers {
    private static final char[] NO_PASSWORD = {};

    private TlsManagers() {}

    public static X509ExtendedKeyManager keyManager(KeyedCertificate certificate) {
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "key", certificate.key(), NO_PASSWORD, certificate.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
            factory.init(store, NO_PASSWORD);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("cannot use the certificate " + certificate, failed);
        }
    }

    /** @param trust empty for the JVM's default CAs */
    public static X509ExtendedTrustManager trustManager(List<X509Certificate> trust) {
        try {
            KeyStore store = emptyStore();
            for (X509Certificate certificate : trust) {
                store.setCertificateEntry("ca" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trust.isEmpty() ? null : store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("cannot use the trusted certificates", failed);
        }
    }

    /** PKCS12 would spend tens of milliseconds on key derivation for a store that never leaves memory. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
