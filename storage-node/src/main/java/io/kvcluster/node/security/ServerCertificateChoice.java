package io.kvcluster.node.security;

import io.kvcluster.security.TlsNames;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Chooses between the node certificate and the user-provided one by the server name that the client requests. */
final class ServerCertificateChoice extends X509ExtendedKeyManager {
    private static final SNIHostName NODE_NAME = new SNIHostName(TlsNames.NODE);
    private static final char NODE = 'n';
    private static final char OWN = 'o';

    private final X509ExtendedKeyManager node;
    private final X509ExtendedKeyManager own;

    ServerCertificateChoice(X509ExtendedKeyManager node, X509ExtendedKeyManager own) {
        this.node = node;
        this.own = own;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType, engine.getHandshakeSession());
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType, ((SSLSocket) socket).getHandshakeSession());
    }

    /** The first character of an alias identifies the key manager. */
    private @Nullable String choose(String keyType, SSLSession session) {
        char source = ((ExtendedSSLSession) session).getRequestedServerNames().contains(NODE_NAME) ? NODE : OWN;
        String alias = source(source).chooseServerAlias(keyType, null, null);
        return alias == null ? null : source + alias;
    }

    private X509ExtendedKeyManager source(char source) {
        return source == NODE ? node : own;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return source(alias.charAt(0)).getCertificateChain(alias.substring(1));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return source(alias.charAt(0)).getPrivateKey(alias.substring(1));
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }
}
