package io.kvcluster.node.rpc.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.proto.kv.KvServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A call that charges its response to {@link ResponseMemory} until delivery, and fails if a read, batch or large transaction response does
 * not fit.
 */
final class MemoryLimitedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final ResponseMemory.Reservation memory;
    private boolean refused;

    MemoryLimitedCall(ServerCall<Q, A> call, ResponseMemory.Client memory) {
        super(call);
        this.memory = memory.newReservation();
    }

    @Override
    public void sendMessage(A message) {
        long bytes = size(message);
        String method = getMethodDescriptor().getFullMethodName();
        boolean txn = method.equals(KvServiceGrpc.getTxnMethod().getFullMethodName());
        if (isWrite(method) || (txn && bytes <= Limits.TXN_SMALL_RESPONSE_BYTES)) {
            memory.forceReserve(bytes);
        } else if (!memory.tryReserve(bytes)) {
            refused = true;
            GrpcProblems.close(
                    delegate(),
                    ResponseMemory.full(
                            txn || method.equals(KvServiceGrpc.getBatchMethod().getFullMethodName())));
            return;
        }
        super.sendMessage(message);
    }

    private static boolean isWrite(String method) {
        return method.equals(KvServiceGrpc.getPutMethod().getFullMethodName())
                || method.equals(KvServiceGrpc.getDeleteMethod().getFullMethodName());
    }

    /** The interceptor converts every message of every service to a byte stream. */
    private static long size(Object message) {
        try {
            return message instanceof KnownLength known ? known.available() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!refused) {
            super.close(status, trailers);
        }
    }

    /** Releases the memory after the response was delivered or dropped. Thread-safe. */
    void releaseMemory() {
        memory.close();
    }
}
