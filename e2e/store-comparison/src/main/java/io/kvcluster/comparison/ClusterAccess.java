package io.kvcluster.comparison;

import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.MountedFiles;
import io.kvcluster.security.TlsManagers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Connects to a kvcluster with the credentials directory in KV_CREDENTIALS, or in plaintext if that is not set. */
final class ClusterAccess {
    private static final String DIRECTORY = System.getenv().getOrDefault("KV_CREDENTIALS", "");

    private ClusterAccess() {}

    static KvClientConfig config(List<String> nodes) {
        KvClientConfig config = KvClientConfig.of(nodes.stream()
                .map(node -> Address.parse(node, KvClientConfig.DEFAULT_PORT))
                .toArray(Address[]::new));
        return DIRECTORY.isEmpty() ? config : config.withCredentials(Path.of(DIRECTORY));
    }

    static NettyChannelBuilder channel(String host) {
        if (DIRECTORY.isEmpty()) {
            return NettyChannelBuilder.forAddress(host, KvClientConfig.DEFAULT_PORT)
                    .usePlaintext();
        }
        Credentials credentials = read();
        TlsChannelCredentials.Builder tls =
                TlsChannelCredentials.newBuilder().trustManager(TlsManagers.trustManager(credentials.trust()));
        credentials.certificate().map(TlsManagers::keyManager).ifPresent(tls::keyManager);
        Metadata headers = new Metadata();
        credentials
                .token()
                .ifPresent(token -> headers.put(
                        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                        "Bearer " + token.reveal()));
        return NettyChannelBuilder.forAddress(host, KvClientConfig.DEFAULT_PORT, tls.build())
                .overrideAuthority(credentials.serverName())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Credentials read() {
        try {
            return Credentials.parse(MountedFiles.read(Path.of(DIRECTORY), Credentials.FILES));
        } catch (IOException | InvalidSecurityFileException e) {
            throw new IllegalArgumentException("cannot use the credentials in " + DIRECTORY + ": " + e.getMessage(), e);
        }
    }
}
