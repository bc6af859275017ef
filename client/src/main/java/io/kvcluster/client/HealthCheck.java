package io.kvcluster.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * The standard gRPC health check of a whole server. Its messages are encoded like {@link Empty} and {@link Int32Value},
 * which spares applications the dependency on grpc-services.
 */
final class HealthCheck {
    static final MethodDescriptor<Empty, Int32Value> METHOD = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    private static final int SERVING = 1;

    private HealthCheck() {}

    static boolean isServing(Int32Value status) {
        return status.getValue() == SERVING;
    }
}
