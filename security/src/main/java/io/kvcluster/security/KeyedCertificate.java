package io.kvcluster.security;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A certificate with its private key.
 *
 * @param chain starts with the key's certificate
 */
public record KeyedCertificate(List<X509Certificate> chain, PrivateKey key) {
    public KeyedCertificate {
        chain = List.copyOf(chain);
    }

    /** Parses two files of a directory or Secret, and checks that the key belongs to the certificate. */
    public static KeyedCertificate parse(Map<String, String> files, String certificateFile, String keyFile)
            throws InvalidSecurityFileException {
        KeyedCertificate parsed = new KeyedCertificate(
                Pem.certificates(certificateFile, MountedFiles.required(files, certificateFile)),
                Pem.privateKey(keyFile, MountedFiles.required(files, keyFile)));
        if (!parsed.keyMatches()) {
            throw new InvalidSecurityFileException(
                    keyFile, "is not the key of the first certificate in " + certificateFile);
        }
        return parsed;
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    public Instant notAfter() {
        return Certificates.notAfter(certificate());
    }

    /** @param file the name for the error message */
    public void requireValidAt(String file, Instant now) throws InvalidSecurityFileException {
        Instant notBefore = Certificates.notBefore(certificate());
        if (now.isBefore(notBefore) || now.isAfter(notAfter())) {
            throw new InvalidSecurityFileException(
                    file, "is valid from " + notBefore + " to " + notAfter() + ", which excludes the current time");
        }
    }

    private boolean keyMatches() {
        try {
            Signature signature =
                    Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate().getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException otherType) {
            return false;
        }
    }

    @Override
    public String toString() {
        return certificate().getSubjectX500Principal() + " until " + notAfter();
    }
}
