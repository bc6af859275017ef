package io.kvcluster.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Issues P-256 certificates. Needs Bouncy Castle, an optional dependency of this module. */
public record CertificateAuthority(KeyedCertificate root) {
    /** Certificates are valid from this long before they are issued, to tolerate clock skew. */
    public static final Duration BACKDATING = Duration.ofHours(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a self-signed CA. Its subject is unique, so that a bundle of two CAs of one cluster is unambiguous. */
    public static CertificateAuthority create(String name, Instant now, Duration validity) {
        X500Name subject = new X500NameBuilder()
                .addRDN(BCStyle.SERIALNUMBER, serialNumber().toString(16))
                .addRDN(BCStyle.CN, name)
                .build();
        try {
            KeyPair keys = newKeys();
            X509v3CertificateBuilder builder = builder(subject, subject, keys.getPublic(), now, now.plus(validity))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(
                    new KeyedCertificate(List.of(sign(builder, keys.getPrivate())), keys.getPrivate()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("cannot create the CA " + name, failed);
        }
    }

    public X509Certificate certificate() {
        return root.certificate();
    }

    /**
     * Issues a certificate for TLS clients and servers. It expires no later than the CA.
     *
     * @param commonName at most 64 characters
     */
    public KeyedCertificate issue(String commonName, List<String> dnsNames, Instant now, Duration validity) {
        try {
            KeyPair keys = newKeys();
            X509v3CertificateBuilder builder = builder(
                            X500Name.getInstance(
                                    certificate().getSubjectX500Principal().getEncoded()),
                            new X500NameBuilder().addRDN(BCStyle.CN, commonName).build(),
                            keys.getPublic(),
                            now,
                            Collections.min(List.of(now.plus(validity), root.notAfter())))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    }))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils()
                                    .createAuthorityKeyIdentifier(certificate().getPublicKey()));
            if (!dnsNames.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(dnsNames.stream()
                                .map(name -> new GeneralName(GeneralName.dNSName, name))
                                .toArray(GeneralName[]::new)));
            }
            return new KeyedCertificate(List.of(sign(builder, root.key())), keys.getPrivate());
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("cannot issue a certificate for " + commonName, failed);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Instant notAfter)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer, serialNumber(), Date.from(now.minus(BACKDATING)), Date.from(notAfter), subject, key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static BigInteger serialNumber() {
        return new BigInteger(126, RANDOM).setBit(126);
    }
}
