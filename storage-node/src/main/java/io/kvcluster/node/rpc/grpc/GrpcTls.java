package io.kvcluster.node.rpc.grpc;

import io.grpc.netty.GrpcSslContexts;
import io.kvcluster.node.security.ServerTls;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import javax.net.ssl.SSLException;

/** The TLS contexts of the gRPC client ports. */
final class GrpcTls {
    private GrpcTls() {}

    static SslContext server(SecurityVolume volume) {
        return build(SslContextBuilder.forServer(ServerTls.keyManager(volume))
                .trustManager(ServerTls.trustManager())
                .clientAuth(ClientAuth.OPTIONAL));
    }

    /** For calls that this node relays to another member. */
    static SslContext relay(SecurityVolume volume) {
        return build(SslContextBuilder.forClient()
                .keyManager(TlsManagers.keyManager(volume.node()))
                .trustManager(TlsManagers.trustManager(volume.trust())));
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder).build();
        } catch (SSLException failed) {
            throw new IllegalStateException("cannot create a TLS context from a valid security volume", failed);
        }
    }
}
