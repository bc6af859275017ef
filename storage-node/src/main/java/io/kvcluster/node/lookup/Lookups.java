package io.kvcluster.node.lookup;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.redis.RespLookup;
import io.kvcluster.proto.redis.RespLookup.Table;
import io.kvcluster.proto.redis.RespLookupResult;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** This node's tables, which evict their least recently used entries, and the search in those of its peers. Thread-safe. */
public final class Lookups {
    private static final long TABLE_BYTES = 8 << 20;
    private static final int ENTRY_BYTES = 192;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeContext node;
    private final MemoryAccount memory;
    private final Cache<String, byte[]> cursors;
    private final Cache<String, byte[]> scripts;

    public Lookups(NodeContext node) {
        this.node = node;
        this.memory = node.memory().account(MemoryUse.REDIS_CACHES);
        this.cursors = newTable();
        this.scripts = newTable();
    }

    private Cache<String, byte[]> newTable() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(Math.min(TABLE_BYTES, memory.max() / 2))
                .<String, byte[]>weigher((_, value) -> weight(value))
                .<String, byte[]>removalListener(
                        removed -> memory.release(weight(Objects.requireNonNull(removed.getValue()))))
                .build();
    }

    private static int weight(byte[] value) {
        return ENTRY_BYTES + value.length;
    }

    private Cache<String, byte[]> local(Table table) {
        return table == Table.SCRIPTS ? scripts : cursors;
    }

    public void register(RequestTable requests) {
        requests.registerNodeService(PeerMessage.BodyCase.RESP_LOOKUP, request -> {
            RespLookup lookup = request.message().getRespLookup();
            RespLookupResult.Builder result = RespLookupResult.newBuilder();
            if (lookup.getClear()) {
                local(lookup.getTable()).invalidateAll();
            }
            findLocally(lookup.getTable(), lookup.getName())
                    .map(UnsafeByteOperations::unsafeWrap)
                    .ifPresent(result::setValue);
            request.respond(PeerMessage.newBuilder().setRespLookupResponse(result));
        });
    }

    public void put(Table table, String name, byte[] value) {
        memory.charge(weight(value));
        local(table).put(name, value);
    }

    public void remove(Table table, String name) {
        local(table).invalidate(name);
    }

    public Optional<byte[]> findLocally(Table table, String name) {
        return Optional.ofNullable(local(table).getIfPresent(name));
    }

    /** Asks the reachable peers if this node lacks the entry. {@code done} runs on any thread. */
    public void find(Table table, String name, Consumer<Optional<byte[]>> done) {
        Optional<byte[]> own = findLocally(table, name);
        if (own.isPresent()) {
            done.accept(own);
            return;
        }
        askPeers(RespLookup.newBuilder().setTable(table).setName(name).build(), found -> {
            found.ifPresent(value -> put(table, name, value));
            done.accept(found);
        });
    }

    /** Empties the table on all reachable nodes. {@code done} runs on any thread. */
    public void clear(Table table, Runnable done) {
        local(table).invalidateAll();
        askPeers(RespLookup.newBuilder().setTable(table).setClear(true).build(), _ -> done.run());
    }

    private void askPeers(RespLookup lookup, Consumer<Optional<byte[]>> done) {
        Ring ring = node.rings().get();
        List<String> peers = ring == null
                ? List.of()
                : ring.members().stream()
                        .map(Member::getStoreId)
                        .filter(store ->
                                !store.equals(node.storeId()) && node.peers().isUpOrRelayed(store))
                        .toList();
        if (peers.isEmpty()) {
            done.accept(Optional.empty());
            return;
        }
        Loop loop = node.loops().getFirst();
        Search search = new Search(peers.size(), done);
        loop.post(() -> peers.forEach(store -> node.peers()
                .sendRequest(
                        store,
                        PeerMessage.newBuilder().setRespLookup(lookup),
                        loop,
                        node.clock().nanos() + TIMEOUT_NANOS,
                        search)));
    }

    /** Ends with the first value, or with the last response. */
    private static final class Search implements PeerResponseListener {
        private final Consumer<Optional<byte[]>> done;
        private int waiting;

        Search(int peers, Consumer<Optional<byte[]>> done) {
            this.waiting = peers;
            this.done = done;
        }

        @Override
        public void onResponse(PeerMessage response) {
            RespLookupResult result = response.getRespLookupResponse();
            if (result.hasValue() && waiting > 0) {
                waiting = 0;
                done.accept(Optional.of(result.getValue().toByteArray()));
            } else {
                onMiss();
            }
        }

        @Override
        public void onFailure(PeerFailure failure) {
            onMiss();
        }

        private void onMiss() {
            if (--waiting == 0) {
                done.accept(Optional.empty());
            }
        }
    }
}
