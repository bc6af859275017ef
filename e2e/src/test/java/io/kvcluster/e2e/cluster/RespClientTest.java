package io.kvcluster.e2e.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RespClientTest {
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void closingDoesNotWaitForASilentTlsServer() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", Instant.now(), DAY);
        KeyedCertificate certificate = authority.issue("node", List.of(TlsNames.NODE), Instant.now(), DAY);
        var trust = List.of(authority.certificate());
        var ofServer = new Credentials(trust, TlsNames.NODE, Optional.empty(), Optional.of(certificate));
        var ofClient = new Credentials(trust, TlsNames.NODE, Optional.of(Token.generate()), Optional.empty());

        try (ServerSocket server = ClientTls.context(ofServer)
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Socket> login = new FutureTask<>(() -> {
                Socket accepted = server.accept();
                accepted.getOutputStream().write("+OK\r\n".getBytes(US_ASCII));
                return accepted;
            });
            Thread.ofVirtual().start(login);

            new RespClient((InetSocketAddress) server.getLocalSocketAddress(), Optional.of(ofClient), DAY).close();

            try (Socket accepted = login.get()) {
                assertThat(accepted.getInputStream().readAllBytes())
                        .asString(US_ASCII)
                        .contains("AUTH");
            }
        }
    }
}
