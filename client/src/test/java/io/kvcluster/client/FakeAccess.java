package io.kvcluster.client;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The TLS settings and access rules of a {@link FakeCluster}. An identity is a token or a common name. */
public final class FakeAccess implements ServerInterceptor {
    static final Duration VALIDITY = Duration.ofDays(1);

    public final CertificateAuthority ca =
            CertificateAuthority.create("fake", Instant.now().minus(Duration.ofDays(9)), Duration.ofDays(99));
    /** The identities that have all permissions. */
    public final Set<String> admitted = ConcurrentHashMap.newKeySet();
    /** The identities that have no permission. */
    public final Set<String> forbidden = ConcurrentHashMap.newKeySet();

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private volatile KeyedCertificate certificate = ca.issue("node", List.of(TlsNames.NODE), Instant.now(), VALIDITY);
    private volatile boolean plaintext;
    private volatile boolean ignoresRingRequests;

    record Call(String identity, ServerCall<?, ?> call) {
        boolean isSession() {
            return call.getMethodDescriptor().getFullMethodName().endsWith("/Session");
        }
    }

    /** Takes effect when a node starts. */
    void present(KeyedCertificate next) {
        certificate = next;
    }

    /** Behaves as a node that accepts a plaintext connection only to reject its calls. */
    public FakeAccess rejectingPlaintext() {
        plaintext = true;
        return this;
    }

    /** Neither serves nor rejects GetRing, so that the client's other calls are rejected first. */
    public void ignoreRingRequests() {
        ignoresRingRequests = true;
    }

    /** Returns the credentials of a new, admitted token. */
    public Credentials newUser() {
        Token token = Token.generate();
        admitted.add(token.reveal());
        return credentials(token);
    }

    public Credentials credentials(Token token) {
        return new Credentials(List.of(ca.certificate()), TlsNames.NODE, Optional.of(token), Optional.empty());
    }

    Credentials credentials(KeyedCertificate identity) {
        return new Credentials(List.of(ca.certificate()), TlsNames.NODE, Optional.empty(), Optional.of(identity));
    }

    public static Path write(Path directory, Credentials credentials) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, String> file : credentials.files().entrySet()) {
            Files.move(
                    Files.writeString(directory.resolve("next"), file.getValue()),
                    directory.resolve(file.getKey()),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        return directory;
    }

    /** Returns all calls so far, including the rejected ones. */
    List<Call> calls() {
        return List.copyOf(calls);
    }

    void forgetCalls() {
        calls.clear();
    }

    ServerCredentials serverCredentials() {
        return plaintext
                ? InsecureServerCredentials.create()
                : TlsServerCredentials.newBuilder()
                        .keyManager(TlsManagers.keyManager(certificate))
                        .trustManager(TlsManagers.trustManager(List.of(ca.certificate())))
                        .clientAuth(TlsServerCredentials.ClientAuth.OPTIONAL)
                        .build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String identity = identity(call, headers);
        calls.add(new Call(identity, call));
        if (ignoresRingRequests
                && call.getMethodDescriptor().getFullMethodName().endsWith("/GetRing")) {
            return new ServerCall.Listener<>() {};
        }
        if (plaintext) {
            reject(call, Status.Code.FAILED_PRECONDITION, Reason.TLS_REQUIRED);
        } else if (forbidden.contains(identity)) {
            reject(call, Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN);
        } else if (!admitted.contains(identity)) {
            reject(call, Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);
        } else {
            return next.startCall(call, headers);
        }
        return new ServerCall.Listener<>() {};
    }

    static void reject(ServerCall<?, ?> call, Status.Code code, Reason reason) {
        RuntimeException error = FakeNode.error(code, reason);
        call.close(Status.fromThrowable(error), Objects.requireNonNull(Status.trailersFromThrowable(error)));
    }

    private static String identity(ServerCall<?, ?> call, Metadata headers) {
        String header = headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
        if (header != null) {
            return header.startsWith("Bearer ") ? header.substring("Bearer ".length()) : "malformed";
        }
        SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return tls == null
                    ? ""
                    : Certificates.commonName((X509Certificate) tls.getPeerCertificates()[0])
                            .orElseThrow();
        } catch (SSLPeerUnverifiedException anonymous) {
            return "";
        }
    }
}
