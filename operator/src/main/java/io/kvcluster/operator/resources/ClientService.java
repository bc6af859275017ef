package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.kvcluster.crd.KvCluster;

/** The Services for clients. They select ready pods and do not include the peer port. */
public final class ClientService {
    private ClientService() {}

    public static Service desired(KvCluster cluster) {
        return service(cluster, Names.clientService(cluster.getMetadata().getName()), "");
    }

    /**
     * Accepts every write in single-leader mode. It selects all pods, on ports that forward to the leader, so a failover needs neither the
     * operator nor the API server. Pods of earlier releases lack these named ports and receive no traffic.
     */
    public static Service leader(KvCluster cluster) {
        return service(cluster, Names.leaderService(cluster.getMetadata().getName()), "leader-");
    }

    private static Service service(KvCluster cluster, String serviceName, String portPrefix) {
        String name = cluster.getMetadata().getName();
        return new ServiceBuilder()
                .withMetadata(Metadata.owned(cluster, serviceName))
                .withNewSpec()
                .withType("ClusterIP")
                .withSelector(Labels.selector(name))
                .addNewPort()
                .withName("grpc")
                .withPort(Ports.CLIENT)
                .withTargetPort(new IntOrString(portPrefix + "grpc"))
                .withProtocol("TCP")
                .withAppProtocol("grpc")
                .endPort()
                .addNewPort()
                .withName("http")
                .withPort(Ports.HTTP)
                .withTargetPort(new IntOrString(portPrefix + "http"))
                .withProtocol("TCP")
                .endPort()
                .endSpec()
                .build();
    }
}
