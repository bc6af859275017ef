package io.kvcluster.comparison;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Increment;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.ValuePage;
import io.kvcluster.client.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

final class KvclusterPeer implements Peer {
    private final KvClient client;
    private final RequestOptions options;

    KvclusterPeer(String level, String[] nodes) {
        options = RequestOptions.DEFAULT
                .at(Level.valueOf(level.toUpperCase(Locale.ROOT)))
                .within(Duration.ofSeconds(60));
        client = KvClient.connect(ClusterAccess.config(List.of(nodes)));
        if (!client.awaitConnected(Duration.ofSeconds(10))) {
            throw new IllegalStateException("failed to connect to " + client.unconnected());
        }
    }

    @Override
    public Caller caller(Workload workload) {
        RequestOptions writes = workload.ttl().isZero() ? options : options.lasting(workload.ttl());
        return new Caller() {
            @Override
            public void put(String key, byte[] value) {
                WriteOutcome outcome =
                        client.put(ByteString.copyFromUtf8(key), UnsafeByteOperations.unsafeWrap(value), writes);
                if (!(outcome instanceof WriteOutcome.Applied)) {
                    throw new IllegalStateException(outcome.toString());
                }
            }

            @Override
            public void putAll(List<String> keys, byte[] value) {
                Txn.Builder txn = Txn.builder();
                keys.forEach(key -> txn.put(ByteString.copyFromUtf8(key), UnsafeByteOperations.unsafeWrap(value)));
                commit(txn, workload);
            }

            @Override
            public void add(Map<String, Long> amounts) {
                Txn.Builder txn = Txn.builder();
                amounts.forEach((key, amount) -> txn.increment(ByteString.copyFromUtf8(key), Increment.by(amount)));
                commit(txn, workload);
            }

            @Override
            public boolean get(String key) {
                GetOutcome outcome = client.get(ByteString.copyFromUtf8(key), options);
                if (outcome instanceof GetOutcome.Failed) {
                    throw new IllegalStateException(outcome.toString());
                }
                return outcome instanceof GetOutcome.Found;
            }

            @Override
            public void scan(String prefix, String after, int count) {
                KvClient.Answer<ValuePage> page = client.values(
                        ByteString.copyFromUtf8(prefix), ByteString.copyFromUtf8(after), count, options.timeout());
                if (page instanceof KvClient.Answer.Failed<ValuePage> failed) {
                    throw new IllegalStateException(failed.toString());
                }
            }
        };
    }

    private void commit(Txn.Builder txn, Workload workload) {
        TxnOutcome outcome = client.txn(
                txn.build(),
                workload.hasCallersKeys() ? options.idempotent(UUID.randomUUID().toString()) : options);
        if (!(outcome instanceof TxnOutcome.Applied)) {
            throw new IllegalStateException(outcome.toString());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
