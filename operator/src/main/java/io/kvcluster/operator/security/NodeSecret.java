package io.kvcluster.operator.security;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Pem;
import io.kvcluster.security.SecurityVolume;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The Secret NAME-node: the volume, and the operator's notes in its annotations. A change of the notes alone does not
 * create a revision.
 *
 * @param policy a copy of the record on the StatefulSets, which are absent while they are recreated
 * @param tlsImages the names and IDs of the images that have responded over TLS, oldest first
 * @param renewedFor the resourceVersion of the KvCluster whose renewal request was last fulfilled
 * @param serverName the name in the user-provided certificate; empty without one
 * @param serverCas the ca.crt of the user-provided certificate, in PEM format; may be empty
 */
record NodeSecret(
        SecurityVolume volume,
        Map<String, String> policy,
        List<String> tlsImages,
        String renewedFor,
        String serverName,
        String serverCas) {
    private static final String TLS_IMAGES = "kvcluster.io/tls-images";
    private static final String RENEWED_FOR = "kvcluster.io/renewed-for";
    private static final String SERVER_NAME = "kvcluster.io/server-name";
    private static final String SERVER_CAS = "kvcluster.io/server-ca";

    static NodeSecret parse(ObjectStore.Item item) throws InvalidSecurityFileException {
        Map<String, String> notes = Objects.requireNonNullElse(item.metadata().getAnnotations(), Map.of());
        return new NodeSecret(
                SecurityVolume.parse(item.data()),
                Map.copyOf(Maps.filterKeys(notes, SecuritySetup.MODES::contains)),
                Splitter.on(' ').omitEmptyStrings().splitToList(notes.getOrDefault(TLS_IMAGES, "")),
                notes.getOrDefault(RENEWED_FOR, ""),
                notes.getOrDefault(SERVER_NAME, ""),
                notes.getOrDefault(SERVER_CAS, ""));
    }

    SecuritySettings settings() {
        return volume.settings();
    }

    Map<String, String> annotations() {
        Map<String, String> notes = new TreeMap<>(policy);
        notes.put(TLS_IMAGES, String.join(" ", tlsImages));
        notes.put(RENEWED_FOR, renewedFor);
        notes.put(SERVER_NAME, serverName);
        notes.put(SERVER_CAS, serverCas);
        return notes;
    }

    /** Returns the CAs of the user-provided certificate. */
    List<X509Certificate> serverTrust() {
        try {
            return Pem.certificates(SERVER_CAS, serverCas);
        } catch (InvalidSecurityFileException _) {
            return List.of();
        }
    }
}
