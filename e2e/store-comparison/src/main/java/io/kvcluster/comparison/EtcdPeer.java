package io.kvcluster.comparison;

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
    public Caller caller() {
        Client client = clients.get(next.getAndIncrement() % clients.size());
        return new Caller() {
            @Override
            public void put(String key, byte[] value) throws Exception {
                client.getKVClient().put(bytes(key), ByteSequence.from(value)).get();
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
