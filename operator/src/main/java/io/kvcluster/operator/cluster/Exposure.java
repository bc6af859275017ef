package io.kvcluster.operator.cluster;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.ServiceSettings;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import java.util.Optional;

/** Warns about a cluster that serves clients outside Kubernetes without authenticating them. */
final class Exposure {
    private Exposure() {}

    static Optional<Wait> warning(Observation observation) {
        ServiceSettings service = observation.spec().service();
        boolean required = observation.security().requiresClientAuth();
        if (service == null || !service.exposesCluster() || (required && !awaitsEnforcement(observation))) {
            return Optional.empty();
        }
        return Optional.of(new Wait(
                Check.EXPOSED_WITHOUT_AUTH,
                "Service/" + Names.clientService(observation.key().name()),
                "spec.service.type is " + service.type().text()
                        + ", but the cluster does not require authentication, so anyone who reaches the Service can read and write all keys",
                (required
                                ? "see the Secured condition for the reason why clientAuth Required is not in effect yet"
                                : "set spec.security.clientAuth to Required")
                        + ", or set spec.service.type to ClusterIP"));
    }

    /** A running cluster enforces Required only after its migration to peer TLS. */
    private static boolean awaitsEnforcement(Observation observation) {
        return observation.ring().isPresent()
                && Optional.ofNullable(observation.cluster().getStatus())
                        .map(KvClusterStatus::security)
                        .filter(published -> published.clientAuth() != Security.ClientAuth.REQUIRED)
                        .isPresent();
    }
}
