package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.Service;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.ServiceSettings;
import io.kvcluster.crd.ServiceSettings.Type;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.security.ClientAuthMode;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether clients outside Kubernetes may reach the cluster. */
final class Exposure {
    private Exposure() {}

    /**
     * Returns the type of the client Service. <b>Must</b>: it exposes a cluster further only if the nodes authenticate
     * clients, or if the spec explicitly admits anonymous ones.
     */
    static Type type(Observation observation) {
        Type wanted = wanted(observation);
        if (isEnforced(observation) || observation.spec().security().admitsAnyone()) {
            return wanted;
        }
        Type existing = existing(observation);
        return wanted.compareTo(existing) <= 0 ? wanted : existing;
    }

    static Optional<Wait> warning(Observation observation) {
        Type wanted = wanted(observation);
        if (wanted == Type.CLUSTER_IP || isEnforced(observation)) {
            return Optional.empty();
        }
        String service = "Service/" + Names.clientService(observation.key().name());
        String risk = "spec.service.type is " + wanted.text()
                + ", but the cluster does not require authentication, so anyone who reaches the Service ";
        String protect = observation.security().requiresClientAuth()
                ? "see the Secured condition for the reason why clientAuth Required is not in effect yet"
                : "set spec.security.clientAuth to Required";
        Type type = type(observation);
        return Optional.of(
                type == wanted
                        ? new Wait(
                                Check.EXPOSED_WITHOUT_AUTH,
                                service,
                                risk + "can read and write all keys",
                                protect + ", or set spec.service.type to ClusterIP")
                        : new Wait(
                                Check.CHANGE_HELD,
                                service,
                                risk + "could read and write all keys; its type stays " + type.text(),
                                protect + ", or set spec.security.clientAuth to Disabled to accept that"));
    }

    private static Type wanted(Observation observation) {
        ServiceSettings service = observation.spec().service();
        return service == null ? Type.CLUSTER_IP : service.type();
    }

    private static Type existing(Observation observation) {
        String name = Names.clientService(observation.key().name());
        return observation.supportingObjects().stream()
                .flatMap(object -> object instanceof Service service
                                && service.getMetadata().getName().equals(name)
                        ? Stream.of(Type.values())
                                .filter(type ->
                                        type.text().equals(service.getSpec().getType()))
                        : Stream.empty())
                .findFirst()
                .orElse(Type.CLUSTER_IP);
    }

    /** A running cluster enforces Required only after its migration to peer TLS, once its pods have loaded the mode. */
    private static boolean isEnforced(Observation observation) {
        boolean published = observation.ring().isEmpty()
                || Optional.ofNullable(observation.cluster().getStatus())
                        .map(KvClusterStatus::security)
                        .filter(state -> state.clientAuth() != Security.ClientAuth.REQUIRED)
                        .isEmpty();
        return observation.security().requiresClientAuth()
                && published
                && observation.pods().values().stream()
                        .flatMap(pod -> pod.report().stream())
                        .allMatch(report -> report.security().status().getClientAuth() == ClientAuthMode.REQUIRED);
    }
}
