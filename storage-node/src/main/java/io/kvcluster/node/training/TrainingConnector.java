package io.kvcluster.node.training;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Connects to the nodes of a {@link TrainingRun} as one kind of caller. */
interface TrainingConnector {
    int HTTP_PORT = 8080;
    int HTTPS_PORT = 8443;

    ManagedChannel grpc(String host, int port);

    HttpURLConnection http(String host, String path) throws IOException;

    record Plaintext() implements TrainingConnector {
        @Override
        public ManagedChannel grpc(String host, int port) {
            return NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
        }

        @Override
        public HttpURLConnection http(String host, String path) throws IOException {
            return (HttpURLConnection) URI.create("http://" + host + ":" + HTTP_PORT + path)
                    .toURL()
                    .openConnection();
        }
    }

    final class Tls implements TrainingConnector {
        private final Credentials credentials;
        private final Optional<String> authorization;
        /** HTTPS connections are reused only if they come from the same factory. */
        private final SSLSocketFactory sockets;

        Tls(Credentials credentials) throws GeneralSecurityException {
            this.credentials = credentials;
            this.authorization = credentials.token().map(token -> "Bearer " + token.reveal());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {TlsManagers.trustManager(credentials.trust())}, null);
            this.sockets = context.getSocketFactory();
        }

        @Override
        public ManagedChannel grpc(String host, int port) {
            TlsChannelCredentials.Builder tls =
                    TlsChannelCredentials.newBuilder().trustManager(TlsManagers.trustManager(credentials.trust()));
            credentials.certificate().map(TlsManagers::keyManager).ifPresent(tls::keyManager);
            Metadata headers = new Metadata();
            authorization.ifPresent(
                    value -> headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), value));
            return NettyChannelBuilder.forAddress(host, port, tls.build())
                    .overrideAuthority(credentials.serverName())
                    .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .build();
        }

        @Override
        public HttpURLConnection http(String host, String path) throws IOException {
            HttpsURLConnection connection = (HttpsURLConnection) URI.create("https://" + host + ":" + HTTPS_PORT + path)
                    .toURL()
                    .openConnection();
            connection.setSSLSocketFactory(sockets);
            authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
            return connection;
        }
    }
}
