package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import io.kvcluster.node.rpc.Problem;

/** Encodes a {@link Problem} as a gRPC status with {@code google.rpc.ErrorInfo} details. */
final class GrpcProblems {
    static final String DOMAIN = "kvcluster.io";

    private GrpcProblems() {}

    static StatusException exception(Problem problem) {
        ErrorInfo.Builder info =
                ErrorInfo.newBuilder().setReason(problem.reason().name()).setDomain(DOMAIN);
        problem.details().forEach((name, fact) -> info.putMetadata(name, fact.toString()));
        info.putMetadata("mayHaveBeenApplied", Boolean.toString(problem.effect() == Problem.Effect.MAYBE_APPLIED));
        info.putMetadata("retryable", Boolean.toString(problem.retryable()));
        return StatusProto.toStatusException(com.google.rpc.Status.newBuilder()
                .setCode(problem.grpcStatus().value())
                .setMessage(problem.message())
                .addDetails(Any.pack(info.build()))
                .build());
    }

    /** Ends a call with an error. */
    static void close(ServerCall<?, ?> call, Problem problem) {
        StatusException exception = exception(problem);
        Metadata trailers = exception.getTrailers();
        call.close(exception.getStatus(), trailers == null ? new Metadata() : trailers);
    }
}
