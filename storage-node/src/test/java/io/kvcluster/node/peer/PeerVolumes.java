package io.kvcluster.node.peer;

import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import java.util.Arrays;

/** Derives the next security volume from the previous one. */
final class PeerVolumes {
    private PeerVolumes() {}

    static SecurityVolume inStage(SecurityVolume volume, PeerTlsStage stage) {
        return volume.withSettings(
                volume.settings().toBuilder().setPeerTls(stage).build());
    }

    static SecurityVolume with(SecurityVolume volume, KeyedCertificate node, CertificateAuthority... trusted) {
        return new SecurityVolume(
                volume.settings(),
                node,
                Arrays.stream(trusted).map(CertificateAuthority::certificate).toList(),
                volume.server(),
                volume.clientCas(),
                volume.link());
    }
}
