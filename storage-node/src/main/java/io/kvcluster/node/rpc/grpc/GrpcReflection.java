package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionProto;
import java.util.List;

/** Server reflection, v1 and v1alpha. It also describes the messages in error details, so that tools can decode them. */
final class GrpcReflection {
    private GrpcReflection() {}

    @SuppressWarnings("deprecation") // v1alpha is the only version that the Python client supports
    static List<ServerServiceDefinition> services() {
        return List.of(
                withErrorDetails(ProtoReflectionServiceV1.newInstance().bindService()),
                ProtoReflectionService.newInstance().bindService());
    }

    /**
     * Reflection serves only the files of services and their imports. An import in kv.proto would force users to compile googleapis,
     * so the reflection service gets a file that imports its own definition and the error types.
     */
    private static ServerServiceDefinition withErrorDetails(ServerServiceDefinition reflection) {
        FileDescriptor file = importing(
                ServerReflectionProto.getDescriptor(),
                ErrorInfo.getDescriptor().getFile(),
                Status.getDescriptor().getFile());
        ServiceDescriptor original = reflection.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(original.getName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> file);
        original.getMethods().forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        reflection.getMethods().forEach(service::addMethod);
        return service.build();
    }

    private static FileDescriptor importing(FileDescriptor... imports) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setName("kvcluster/v1/reflection_imports.proto")
                .setSyntax("proto3");
        for (FileDescriptor imported : imports) {
            file.addDependency(imported.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), imports);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("cannot build the descriptor for error details", e);
        }
    }
}
