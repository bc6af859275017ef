package io.kvcluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
    @Test
    void readsRsaKeysInBothFormats() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        PrivateKey key = generator.generateKeyPair().getPrivate();
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();
        assertThat(Pem.privateKey("tls.key", block("RSA PRIVATE KEY", pkcs1))).isEqualTo(key);
        assertThat(Pem.privateKey("tls.key", Pem.write(key))).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "secp384r1", "secp521r1"})
    void readsSec1Keys(String curve) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        ECPrivateKey key = (ECPrivateKey) generator.generateKeyPair().getPrivate();
        byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(
                        key.getParams().getOrder().bitLength(),
                        key.getS(),
                        PrivateKeyInfo.getInstance(key.getEncoded())
                                .getPrivateKeyAlgorithm()
                                .getParameters())
                .getEncoded();
        ECPrivateKey read = (ECPrivateKey)
                Pem.privateKey("tls.key", block("EC PARAMETERS", new byte[3]) + block("EC PRIVATE KEY", sec1));
        assertThat(read.getS()).isEqualTo(key.getS());
        assertThat(read.getParams().getCurve()).isEqualTo(key.getParams().getCurve());
    }

    @Test
    void malformedFilesAreNamedButNotQuoted() {
        assertThatThrownBy(() -> Pem.privateKey("tls.key", block("ENCRYPTED PRIVATE KEY", new byte[9])))
                .hasMessage("tls.key must contain an unencrypted private key in PEM format");
        assertThatThrownBy(() -> Pem.privateKey("tls.key", block("PRIVATE KEY", new byte[9])))
                .hasMessageStartingWith("tls.key contains a private key that is malformed")
                .hasNoCause();
        assertThatThrownBy(() -> Pem.certificates("ca.crt", block("CERTIFICATE", new byte[9])))
                .hasMessage("ca.crt contains a malformed certificate");
    }

    private static String block(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\r\n" + Base64.getMimeEncoder().encodeToString(content) + "\r\n-----END "
                + label + "-----\r\n";
    }
}
