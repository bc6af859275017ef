package io.kvcluster.operator.security;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.security.Certificates;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides from the link's handshakes whether the linked cluster would accept a certificate of the new CA. */
final class LinkTrust {
    /** Replaces the linked cluster's report. The value is the new CA's fingerprint, so it affects no later rotation. */
    static final String CONFIRMATION = "kvcluster.io/link-trusts-ca";

    /** A refused handshake may have reached the wrong cluster. */
    private static final Set<LinkStatus.Connection> REACHED =
            Set.of(LinkStatus.Connection.PENDING, LinkStatus.Connection.PAUSED, LinkStatus.Connection.CONNECTED);

    private LinkTrust() {}

    /** Returns why a switch to the new CA could break the link, or empty if it cannot. */
    static Optional<String> obstacle(Situation situation, Authorities ca) {
        String newCa = Certificates.fingerprint(ca.current().certificate());
        Map<String, String> annotations = situation.cluster().getMetadata().getAnnotations();
        if (!hasLink(situation) || (annotations != null && newCa.equals(annotations.get(CONFIRMATION)))) {
            return Optional.empty();
        }
        List<List<String>> reports = situation.pods().views().stream()
                .flatMap(pod -> pod.report().flatMap(report -> report.link().status()).stream())
                .filter(link -> REACHED.contains(link.getConnection()))
                .map(link -> List.copyOf(link.getRemoteTrustedCasList()))
                .toList();
        if (reports.isEmpty()) {
            return Optional.of("no node reports a handshake with the linked cluster (see the condition Linked)");
        }
        // A link that trusts none of this cluster's CAs uses plaintext or a user-provided certificate.
        List<String> ownCas = ca.trust().stream().map(Certificates::fingerprint).toList();
        return reports.stream().allMatch(trusted -> trusted.contains(newCa) || Collections.disjoint(trusted, ownCas))
                ? Optional.empty()
                : Optional.of("the linked cluster does not trust the new CA yet");
    }

    /** A link stays in the status until its removal from the spec is confirmed. */
    static boolean hasLink(Situation situation) {
        return situation.spec().map(KvClusterSpec::link).isPresent()
                || Optional.ofNullable(situation.cluster().getStatus())
                        .map(KvClusterStatus::link)
                        .isPresent();
    }
}
