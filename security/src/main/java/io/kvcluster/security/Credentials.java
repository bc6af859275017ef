package io.kvcluster.security;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The content of a client's credentials directory.
 *
 * @param trust the CAs that may issue the server's certificate; empty for the JVM's default CAs
 * @param serverName the name that the server's certificate must have
 */
public record Credentials(
        List<X509Certificate> trust, String serverName, Optional<Token> token, Optional<KeyedCertificate> certificate) {
    public static final String CA = "ca.crt";
    public static final String SERVER_NAME = "server-name";
    public static final String TOKEN = "token";
    public static final String CERTIFICATE = "tls.crt";
    public static final String KEY = "tls.key";
    public static final List<String> FILES = List.of(CA, SERVER_NAME, TOKEN, CERTIFICATE, KEY);
    /** With {@link #PORT}, the gRPC address of the cluster. Both files are optional. */
    public static final String HOST = "host";

    public static final String PORT = "port";

    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?");

    /** The start of an API token, and of a ServiceAccount token. */
    private static final Pattern TOKEN_TEXT = Pattern.compile("kvt_[\\w-]{43}|eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+");

    public Credentials {
        trust = List.copyOf(trust);
    }

    /**
     * Rejects a token in place of a directory, which later error messages would print.
     *
     * @param setting the option or variable that has the text
     */
    public static Path directory(String setting, String text) {
        if (TOKEN_TEXT.matcher(text).find()) {
            throw new IllegalArgumentException(
                    setting + " must be a directory, but is a token. Put the token into the file " + TOKEN
                            + " of a directory from kv login --trust-only");
        }
        return Path.of(text);
    }

    /** @param files the content of the {@link #FILES} that exist; others are ignored */
    public static Credentials parse(Map<String, String> files) throws InvalidSecurityFileException {
        String serverName = CredentialText.strip(MountedFiles.required(files, SERVER_NAME));
        if (!HOST_NAME.matcher(serverName).matches()) {
            throw new InvalidSecurityFileException(
                    SERVER_NAME, "must contain only a DNS name, such as " + TlsNames.NODE);
        }
        String ca = files.get(CA);
        String token = files.get(TOKEN);
        boolean hasCertificate = files.containsKey(CERTIFICATE) || files.containsKey(KEY);
        if (token != null && hasCertificate) {
            throw new InvalidSecurityFileException(
                    TOKEN, "cannot be combined with " + CERTIFICATE + " and " + KEY + "; a client has one identity");
        }
        return new Credentials(
                ca == null ? List.of() : Pem.certificates(CA, ca),
                serverName,
                token == null ? Optional.empty() : Optional.of(Token.parse(TOKEN, token)),
                hasCertificate ? Optional.of(KeyedCertificate.parse(files, CERTIFICATE, KEY)) : Optional.empty());
    }

    /** The inverse of {@link #parse}. */
    public Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        if (!trust.isEmpty()) {
            files.put(CA, Pem.write(trust));
        }
        files.put(SERVER_NAME, serverName);
        token.ifPresent(present -> files.put(TOKEN, present.reveal()));
        certificate.ifPresent(present -> {
            files.put(CERTIFICATE, Pem.write(present.chain()));
            files.put(KEY, Pem.write(present.key()));
        });
        return files;
    }
}
