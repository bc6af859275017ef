package io.kvcluster.operator.security;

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
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The Secret NAME-node: the volume, and the operator's notes in its annotations. A change of the notes alone does not
 * create a revision.
 *
 * @param policy a copy of the record on the StatefulSets, which are absent while they are recreated
 * @param renewedFor the resourceVersion of the KvCluster whose renewal request was last fulfilled
 * @param serverName the name in the user-provided certificate; empty without one
 * @param serverCas the ca.crt of the user-provided certificate; may be empty
 */
record NodeSecret(
        SecurityVolume volume,
        Map<String, String> policy,
        String renewedFor,
        String serverName,
        List<X509Certificate> serverCas,
        ServerChange change) {
    private static final String RENEWED_FOR = "kvcluster.io/renewed-for";
    private static final String SERVER_NAME = "kvcluster.io/server-name";
    private static final String SERVER_CAS = "kvcluster.io/server-ca";

    static NodeSecret parse(ObjectStore.Item item) throws InvalidSecurityFileException {
        Map<String, String> notes = Objects.requireNonNullElse(item.metadata().getAnnotations(), Map.of());
        return new NodeSecret(
                SecurityVolume.parse(item.data()),
                Map.copyOf(Maps.filterKeys(notes, SecuritySetup.MODES::contains)),
                notes.getOrDefault(RENEWED_FOR, ""),
                notes.getOrDefault(SERVER_NAME, ""),
                certificates(notes, SERVER_CAS),
                ServerChange.parse(notes));
    }

    SecuritySettings settings() {
        return volume.settings();
    }

    Map<String, String> annotations() {
        Map<String, String> notes = new TreeMap<>(policy);
        notes.put(RENEWED_FOR, renewedFor);
        notes.put(SERVER_NAME, serverName);
        notes.put(SERVER_CAS, Pem.write(serverCas));
        notes.putAll(change.annotations());
        return notes;
    }

    Optional<References.Server> server() {
        return volume.server().map(certificate -> new References.Server(certificate, serverName, serverCas));
    }

    /** Returns the CAs of the user-provided certificates that the pods present now or soon. */
    Stream<X509Certificate> serverTrust() {
        return Stream.of(serverCas, change.nextCas(), change.previousCas()).flatMap(List::stream);
    }

    static List<X509Certificate> certificates(Map<String, String> notes, String name) {
        try {
            return Pem.certificates(name, notes.getOrDefault(name, ""));
        } catch (InvalidSecurityFileException _) {
            return List.of();
        }
    }
}
