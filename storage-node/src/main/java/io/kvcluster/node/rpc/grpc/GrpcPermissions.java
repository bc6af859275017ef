package io.kvcluster.node.rpc.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import io.kvcluster.proto.link.ReplicationServiceGrpc;
import io.kvcluster.proto.repair.RepairServiceGrpc;
import java.util.List;
import java.util.Map;

/** What each method of the client port requires of its caller. The server does not start with an undeclared method. */
final class GrpcPermissions {
    private static final Map<String, Requirement> BY_METHOD = Map.ofEntries(
            needs(HealthGrpc.getCheckMethod(), Requirement.ANONYMOUS),
            needs(HealthGrpc.getWatchMethod(), Requirement.ANONYMOUS),
            needs(KvServiceGrpc.getGetMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getPutMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getDeleteMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getBatchMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getTxnMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getSessionMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getListKeysMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getFindKeysMethod(), Requirement.KEYS),
            needs(KvServiceGrpc.getWatchMethod(), Requirement.KEYS),
            // GrpcRelay also checks the relayed call.
            needs(RelayServiceGrpc.getRelayMethod(), Requirement.KEYS),
            needs(ClusterServiceGrpc.getGetRingMethod(), Requirement.IDENTITY),
            needs(ClusterServiceGrpc.getGetNodesMethod(), Requirement.IDENTITY),
            needs(ClusterServiceGrpc.getGetMappingMethod(), Requirement.IDENTITY),
            needs(RepairServiceGrpc.getGetRepairMethod(), Requirement.IDENTITY),
            needs(ServerReflectionGrpc.getServerReflectionInfoMethod(), Requirement.IDENTITY),
            needs(
                    io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod(),
                    Requirement.IDENTITY),
            needs(ReplicationServiceGrpc.getHandshakeMethod(), Requirement.REPLICATE),
            needs(ReplicationServiceGrpc.getImportMethod(), Requirement.REPLICATE),
            needs(ArchiveServiceGrpc.getReadArchiveMethod(), Requirement.KEYS),
            needs(RepairServiceGrpc.getStartRepairMethod(), Requirement.ADMIN));

    private GrpcPermissions() {}

    /** @throws IllegalStateException if the method is not declared */
    static Requirement of(MethodDescriptor<?, ?> method) {
        Requirement requirement = BY_METHOD.get(method.getFullMethodName());
        if (requirement == null) {
            throw new IllegalStateException(
                    method.getFullMethodName() + " must declare its permission in GrpcPermissions");
        }
        return requirement;
    }

    static void requireDeclared(List<ServerServiceDefinition> services) {
        services.forEach(service -> service.getMethods().forEach(method -> of(method.getMethodDescriptor())));
    }

    private static Map.Entry<String, Requirement> needs(MethodDescriptor<?, ?> method, Requirement requirement) {
        return Map.entry(method.getFullMethodName(), requirement);
    }
}
