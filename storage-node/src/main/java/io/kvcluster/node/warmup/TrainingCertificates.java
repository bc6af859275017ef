package io.kvcluster.node.warmup;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.TlsNames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Certificates of the operator's kind that exist for one training run. The JRE's keytool issues them, because the node
 * has no library for that and the image must contain no private key.
 */
record TrainingCertificates(X509Certificate ca, KeyedCertificate node, KeyedCertificate operator) {
    private static final String KEY_STORE = "keys.p12";
    private static final String PASSWORD = "training";
    private static final String CA = "ca";
    private static final int KEYTOOL_TIMEOUT_SECONDS = 60;

    static TrainingCertificates issue(FileDisk folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        try {
            keytool(folder, CA, "-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign");
            issue(folder, TlsNames.NODE);
            issue(folder, TlsNames.OPERATOR);
            KeyStore store = read(folder);
            return new TrainingCertificates(
                    (X509Certificate) store.getCertificate(CA),
                    entry(store, TlsNames.NODE),
                    entry(store, TlsNames.OPERATOR));
        } finally {
            folder.delete(KEY_STORE);
        }
    }

    private static void issue(FileDisk folder, String name) throws IOException, InterruptedException {
        keytool(
                folder,
                name,
                "-signer",
                CA,
                "-ext",
                "san=dns:" + name,
                "-ext",
                "ku:critical=digitalSignature",
                "-ext",
                "eku=serverAuth,clientAuth");
    }

    private static void keytool(FileDisk folder, String name, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", name, "-dname", "CN=" + name));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-sigalg", "SHA256withECDSA"));
        command.addAll(List.of("-startdate", "-1H", "-validity", "1"));
        command.addAll(List.of("-keystore", folder.path(KEY_STORE).toString(), "-storepass", PASSWORD));
        command.addAll(List.of(options));
        Process keytool = new ProcessBuilder(command).inheritIO().start();
        if (!keytool.waitFor(KEYTOOL_TIMEOUT_SECONDS, TimeUnit.SECONDS) || keytool.exitValue() != 0) {
            keytool.destroyForcibly();
            throw new IOException("keytool failed to issue the certificate " + name);
        }
    }

    private static KeyStore read(FileDisk folder) throws IOException, GeneralSecurityException {
        try (DiskFile file = folder.open(KEY_STORE)) {
            byte[] bytes = new byte[Math.toIntExact(file.length())];
            file.read(ByteBuffer.wrap(bytes), 0);
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(new ByteArrayInputStream(bytes), PASSWORD.toCharArray());
            return store;
        }
    }

    private static KeyedCertificate entry(KeyStore store, String name) throws GeneralSecurityException {
        return new KeyedCertificate(List.of((X509Certificate) store.getCertificate(name)), (PrivateKey)
                store.getKey(name, PASSWORD.toCharArray()));
    }
}
