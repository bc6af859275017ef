package io.kvcluster.comparison;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
                    long lease = client.getLeaseClient()
                            .grant(workload.ttl().toSeconds())
                            .get()
                            .getID();
                    options = PutOption.builder().withLeaseId(lease).build();
                    nextLeaseNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
                }
                client.getKVClient()
                        .put(bytes(key), ByteSequence.from(value), options)
                        .get();
            }

            @Override
            public void putAll(List<String> keys, byte[] value) throws Exception {
                Op[] puts = keys.stream()
                        .map(key -> Op.put(bytes(key), ByteSequence.from(value), PutOption.DEFAULT))
                        .toArray(Op[]::new);
                client.getKVClient().txn().Then(puts).commit().get();
            }

            /** A compare-and-swap loop. A failed comparison returns the current values, so each retry is one request. */
            @Override
            public void add(Map<String, Long> amounts) throws Exception {
                Op[] reads = amounts.keySet().stream()
                        .map(key -> Op.get(bytes(key), GetOption.DEFAULT))
                        .toArray(Op[]::new);
                TxnResponse response =
                        client.getKVClient().txn().Then(reads).commit().get();
                do {
                    Txn swap = client.getKVClient().txn();
                    List<Op> puts = new ArrayList<>();
                    for (GetResponse read : response.getGetResponses()) {
                        KeyValue found = read.getKvs().getFirst();
                        long sum = Long.parseLong(found.getValue().toString())
                                + amounts.getOrDefault(found.getKey().toString(), 0L);
                        swap.If(new Cmp(found.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(found.getModRevision())));
                        puts.add(Op.put(found.getKey(), bytes(Long.toString(sum)), PutOption.DEFAULT));
                    }
                    response = swap.Then(puts.toArray(Op[]::new))
                            .Else(reads)
                            .commit()
                            .get();
                } while (!response.isSucceeded());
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
