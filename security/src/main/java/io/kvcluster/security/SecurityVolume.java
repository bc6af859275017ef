package io.kvcluster.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The content of the Secret that every node mounts.
 *
 * @param settings without {@code file_sha256}, which exists only in the file
 * @param node the certificate that all nodes share
 * @param trust the cluster's own CAs; two or more during a rotation
 * @param server a user-provided certificate for the client ports
 * @param clientCas the CAs that issue client certificates; may be empty
 * @param link the credentials for the linked cluster
 */
public record SecurityVolume(
        SecuritySettings settings,
        KeyedCertificate node,
        List<X509Certificate> trust,
        Optional<KeyedCertificate> server,
        List<X509Certificate> clientCas,
        Optional<Credentials> link) {
    public static final String SETTINGS = "security.json";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String TRUST = "ca.crt";
    private static final String SERVER_CERTIFICATE = "server.crt";
    private static final String SERVER_KEY = "server.key";
    private static final String CLIENT_CAS = "client-ca.crt";
    private static final String LINK_PREFIX = "link.";

    /** Every file that a volume can have. */
    public static final List<String> FILES = Stream.concat(
                    Stream.of(SETTINGS, CERTIFICATE, KEY, TRUST, SERVER_CERTIFICATE, SERVER_KEY, CLIENT_CAS),
                    Credentials.FILES.stream().map(LINK_PREFIX::concat))
            .toList();

    public SecurityVolume {
        trust = List.copyOf(trust);
        clientCas = List.copyOf(clientCas);
    }

    /** Checks that the files form one complete set. {@link #requireUsableAt} checks what depends on the time. */
    public static SecurityVolume parse(Map<String, String> files) throws InvalidSecurityFileException {
        SecuritySettings settings = parseSettings(MountedFiles.required(files, SETTINGS));
        Map<String, String> actual = digests(files);
        for (String name : FILES) {
            if (!Objects.equals(actual.get(name), settings.getFileSha256Map().get(name))) {
                throw new InvalidSecurityFileException(
                        name,
                        "does not match its checksum in " + SETTINGS + "; only the operator may write these files");
            }
        }
        String clientCas = files.get(CLIENT_CAS);
        return new SecurityVolume(
                settings.toBuilder().clearFileSha256().build(),
                KeyedCertificate.parse(files, CERTIFICATE, KEY),
                Pem.certificates(TRUST, MountedFiles.required(files, TRUST)),
                files.containsKey(SERVER_CERTIFICATE)
                        ? Optional.of(KeyedCertificate.parse(files, SERVER_CERTIFICATE, SERVER_KEY))
                        : Optional.empty(),
                clientCas == null ? List.of() : Pem.certificates(CLIENT_CAS, clientCas),
                parseLink(files));
    }

    /**
     * Checks the dates, issuer and name of the node certificate. The user-provided files are not checked, because their
     * expiry must not block a renewal or a revocation.
     */
    public void requireUsableAt(Instant now) throws InvalidSecurityFileException {
        node.requireValidAt(CERTIFICATE, now);
        if (!Certificates.isTrusted(node.chain(), trust, now)) {
            throw new InvalidSecurityFileException(CERTIFICATE, "was not issued by a CA in " + TRUST);
        }
        if (!Certificates.dnsNames(node.certificate()).contains(TlsNames.NODE)) {
            throw new InvalidSecurityFileException(CERTIFICATE, "must have the name " + TlsNames.NODE);
        }
    }

    /** The inverse of {@link #parse}. */
    public Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        files.put(CERTIFICATE, Pem.write(node.chain()));
        files.put(KEY, Pem.write(node.key()));
        files.put(TRUST, Pem.write(trust));
        server.ifPresent(present -> {
            files.put(SERVER_CERTIFICATE, Pem.write(present.chain()));
            files.put(SERVER_KEY, Pem.write(present.key()));
        });
        if (!clientCas.isEmpty()) {
            files.put(CLIENT_CAS, Pem.write(clientCas));
        }
        link.ifPresent(present -> present.files().forEach((name, content) -> files.put(LINK_PREFIX + name, content)));
        try {
            files.put(
                    SETTINGS,
                    JsonFormat.printer()
                            .sortingMapKeys()
                            .print(settings.toBuilder().putAllFileSha256(digests(files))));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot print " + SETTINGS, impossible);
        }
        return files;
    }

    public SecurityVolume withSettings(SecuritySettings other) {
        return new SecurityVolume(other, node, trust, server, clientCas, link);
    }

    private static SecuritySettings parseSettings(String json) throws InvalidSecurityFileException {
        SecuritySettings.Builder settings = SecuritySettings.newBuilder();
        try {
            JsonFormat.parser().ignoringUnknownFields().merge(json, settings);
        } catch (InvalidProtocolBufferException malformed) {
            // The parser's message may quote a token hash.
            throw new InvalidSecurityFileException(SETTINGS, "is not valid JSON of the expected form");
        }
        if (settings.getRevision() == 0
                || settings.getPeerTlsValue() == 0
                || settings.getPeerTls() == PeerTlsStage.UNRECOGNIZED
                || settings.getClientAuthValue() == 0
                || settings.getClientAuth() == ClientAuthMode.UNRECOGNIZED) {
            throw new InvalidSecurityFileException(
                    SETTINGS, "must have a revision, and values for peerTls and clientAuth that this release supports");
        }
        if (settings.getClientAuth() == ClientAuthMode.REQUIRED && settings.getPeerTls() != PeerTlsStage.STRICT) {
            throw new InvalidSecurityFileException(
                    SETTINGS, "has peerTls " + settings.getPeerTls() + ", but clientAuth REQUIRED needs STRICT");
        }
        return settings.build();
    }

    private static Optional<Credentials> parseLink(Map<String, String> files) throws InvalidSecurityFileException {
        Map<String, String> link = new TreeMap<>();
        for (String name : Credentials.FILES) {
            Optional.ofNullable(files.get(LINK_PREFIX + name)).ifPresent(content -> link.put(name, content));
        }
        return link.isEmpty() ? Optional.empty() : Optional.of(Credentials.parse(link));
    }

    private static Map<String, String> digests(Map<String, String> files) {
        Map<String, String> digests = new TreeMap<>();
        files.forEach((name, content) ->
                digests.put(name, Hashing.sha256().hashString(content, UTF_8).toString()));
        digests.remove(SETTINGS);
        return digests;
    }

    @Override
    public String toString() {
        return "revision " + settings.getRevision() + ", " + node;
    }
}
