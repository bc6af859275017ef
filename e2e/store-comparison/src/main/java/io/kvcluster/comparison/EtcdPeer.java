package io.kvcluster.comparison;

import java.util.concurrent.TimeUnit;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Accesses etcd with its default linearizable reads. Callers are distributed across the members. */
final class EtcdPeer implements Peer {
    private final List<Client> clients;
    private final AtomicInteger next = new AtomicInteger();

    EtcdPeer(String[] nodes) {
        clients = Arrays.stream(nodes)
                .map(node -> Client.builder().endpoints("http://" + node).build())
                .toList();
    }

    @Override
    public Caller caller(Workload workload) {
        Client client = clients.get(next.getAndIncrement() % clients.size());
        return new Caller() {
            private PutOption options = PutOption.DEFAULT;
            private long nextLeaseNanos = System.nanoTime();

            /** The keys that a caller writes within a second share a lease, because each lease is a Raft entry. */
            @Override
            public void put(String key, byte[] value) throws Exception {
                if (!workload.ttl().isZero() && System.nanoTime() - nextLeaseNanos >= 0) {
                    long lease = client.getLeaseClient().grant(workload.ttl().toSeconds()).get().getID();
                    options = PutOption.builder().withLeaseId(lease).build();
                    nextLeaseNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
                }
                client.getKVClient().put(bytes(key), ByteSequence.from(value), options).get();
            }

            @Override
            public void scan(String prefix, String after, int count) throws Exception {
                GetOption range = GetOption.builder()
                        .withRange(OptionsUtil.prefixEndOf(bytes(prefix)))
                        .withLimit(count)
                        .build();
                client.getKVClient().get(bytes(after + "\0"), range).get();
            }

            @Override
            public boolean get(String key) throws Exception {
                return client.getKVClient().get(bytes(key)).get().getCount() > 0;
            }
        };
    }

    private static ByteSequence bytes(String key) {
        return ByteSequence.from(key, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
