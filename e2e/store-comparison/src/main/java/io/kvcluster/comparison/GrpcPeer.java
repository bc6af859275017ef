package io.kvcluster.comparison;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Accesses kvcluster through generated gRPC stubs, with one unary call per operation and without the ring. */
final class GrpcPeer implements Peer {
    private final Consistency level;
    private final List<ManagedChannel> channels;
    private int callers;

    GrpcPeer(String level, String[] nodes) {
        this.level = Consistency.valueOf(level.toUpperCase(Locale.ROOT));
        this.channels = Arrays.stream(nodes)
                .map(node -> ClusterAccess.channel(node).build())
                .toList();
    }

    @Override
    public Caller caller(Workload workload) {
        KvServiceGrpc.KvServiceBlockingStub stub =
                KvServiceGrpc.newBlockingStub(channels.get(callers++ % channels.size()));
        return new Caller() {
            @Override
            public void put(String key, byte[] value) {
                stub.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(UnsafeByteOperations.unsafeWrap(value))
                        .setConsistency(level)
                        .build());
            }

            @Override
            public boolean get(String key) {
                return stub.get(GetRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8(key))
                                        .setConsistency(level)
                                        .build())
                                .getVersion()
                        != 0;
            }
        };
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
