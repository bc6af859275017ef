package io.kvcluster.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and writes certificates and private keys in PEM format. */
public final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] VERSION_0 = HEX.parseHex("020100");
    private static final byte[] RSA = HEX.parseHex("06092a864886f70d0101010500");
    private static final byte[] EC = HEX.parseHex("06072a8648ce3d0201");
    /** The object identifiers of P-256, P-384 and P-521. */
    private static final List<byte[]> CURVES = Stream.of("06082a8648ce3d030107", "06052b81040022", "06052b81040023")
            .map(HEX::parseHex)
            .toList();

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;

    private Pem() {}

    /**
     * Returns at least one certificate.
     *
     * @param file the name for error messages
     */
    public static List<X509Certificate> certificates(String file, String text) throws InvalidSecurityFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Matcher block = BLOCK.matcher(text); block.find(); ) {
                if (block.group(1).equals("CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(content(block))));
                }
            }
        } catch (CertificateException | IllegalArgumentException malformed) {
            throw new InvalidSecurityFileException(file, "contains a malformed certificate");
        }
        if (certificates.isEmpty()) {
            throw new InvalidSecurityFileException(file, "must contain a certificate in PEM format");
        }
        return List.copyOf(certificates);
    }

    /** Reads an RSA or EC key in PKCS #8 format, or in the formats that cert-manager writes by default. */
    public static PrivateKey privateKey(String file, String text) throws InvalidSecurityFileException {
        try {
            for (Matcher block = BLOCK.matcher(text); block.find(); ) {
                switch (block.group(1)) {
                    case "PRIVATE KEY" -> {
                        return pkcs8(content(block));
                    }
                    case "RSA PRIVATE KEY" -> {
                        return pkcs8(wrap(RSA, content(block)));
                    }
                    case "EC PRIVATE KEY" -> {
                        byte[] key = content(block);
                        return pkcs8(wrap(Bytes.concat(EC, curve(key)), key));
                    }
                    default -> {}
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            throw new InvalidSecurityFileException(
                    file, "contains a private key that is malformed, or is not of type RSA, P-256, P-384 or P-521");
        }
        throw new InvalidSecurityFileException(file, "must contain an unencrypted private key in PEM format");
    }

    public static String write(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException impossible) {
                throw new IllegalStateException("cannot encode a parsed certificate", impossible);
            }
        }
        return text.toString();
    }

    public static String write(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    private static String block(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + LINES.encodeToString(content) + "\n-----END " + label + "-----\n";
    }

    private static byte[] content(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2).getBytes(US_ASCII));
    }

    private static PrivateKey pkcs8(byte[] encoded) throws GeneralSecurityException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(encoded);
        try {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        } catch (InvalidKeySpecException notEc) {
            return KeyFactory.getInstance("RSA").generatePrivate(spec);
        }
    }

    private static byte[] curve(byte[] key) throws InvalidKeySpecException {
        return CURVES.stream()
                .filter(curve -> Bytes.indexOf(key, curve) >= 0)
                .findFirst()
                .orElseThrow(InvalidKeySpecException::new);
    }

    /** Converts a key to PKCS #8, the only format that the JDK reads. */
    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return der(SEQUENCE, Bytes.concat(VERSION_0, der(SEQUENCE, algorithm), der(OCTET_STRING, key)));
    }

    private static byte[] der(int tag, byte[] content) {
        int length = content.length;
        byte[] header = length < 0x80
                ? new byte[] {(byte) tag, (byte) length}
                : length < 0x100
                        ? new byte[] {(byte) tag, (byte) 0x81, (byte) length}
                        : new byte[] {(byte) tag, (byte) 0x82, (byte) (length >> 8), (byte) length};
        return Bytes.concat(header, content);
    }
}
