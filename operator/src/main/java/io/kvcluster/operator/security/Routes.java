package io.kvcluster.operator.security;

import io.kvcluster.crd.Security;
import io.kvcluster.operator.nodeadmin.OperatorTls;
import io.kvcluster.operator.nodeadmin.Route;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.TlsNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides how the operator connects to each pod. */
final class Routes {
    private Routes() {}

    /**
     * Returns the operator's certificate. <b>Must</b>: it comes from the CA that issues the node certificate, or the
     * operator would lock itself out during a rotation. If that CA's key was lost, the certificate in memory stays in use.
     */
    static Optional<OperatorTls> identity(Situation situation, Optional<OperatorTls> before) {
        if (situation.ca().content().isEmpty()) {
            return before;
        }
        Authorities ca = situation.ca().content().get();
        Instant now = situation.now();
        Optional<CertificateAuthority> issuer = ca.issuer(now);
        KeyedCertificate certificate = before.map(OperatorTls::certificate)
                .filter(old -> issuer.isPresent()
                        ? !Lifetimes.needsRenewal(old, issuer.get(), now)
                        : Lifetimes.isValid(old, now) && Lifetimes.isIssuedByAny(old, ca.trust()))
                .orElseGet(() -> issuer.orElse(ca.current())
                        .issue(TlsNames.OPERATOR, List.of(TlsNames.OPERATOR), now, Lifetimes.CERTIFICATE));
        return Optional.of(new OperatorTls(certificate, ca.trust()));
    }

    /** Returns the routes by pod UID. */
    static Map<String, Route> of(Situation situation, Optional<OperatorTls> tls) {
        boolean accept = !situation.hasVolume() || situation.stage() == PeerTlsStage.ACCEPT;
        return situation.pods().views().stream()
                .collect(Collectors.toMap(
                        PodView::uid,
                        pod -> new Route(
                                tls.filter(_ -> Pods.mounts(pod)),
                                plaintext(situation, pod, accept, tls.isPresent()))));
    }

    /** <b>Must</b>: a TLS failure leads to no plaintext call. Otherwise causing a failure would disable TLS. */
    private static Route.Plaintext plaintext(Situation situation, PodView pod, boolean accept, boolean hasCertificate) {
        if (accept
                && (!Pods.mounts(pod)
                        || situation.policy().peerTls() == Security.PeerTls.DISABLED
                        || !hasCertificate)) {
            return Route.Plaintext.ALWAYS;
        }
        return Pods.mounts(pod) ? Route.Plaintext.NEVER : Route.Plaintext.STATUS;
    }
}
