package io.kvcluster.comparison.watch;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An etcd cluster. Writes are distributed across the members, and revisions serve as versions. */
final class Etcd implements Store {
    private static final ByteSequence VALUE = ByteSequence.from(Keys.VALUE);
    private static final int TIMEOUT_SECONDS = 30;

    private final List<Client> clients;

    Etcd(List<String> hosts) {
        clients = hosts.stream()
                .map(host ->
                        Client.builder().endpoints("http://" + host + ":2379").build())
                .toList();
    }

    @Override
    public CompletableFuture<Long> put(String key) {
        return clients.get(Math.floorMod(key.hashCode(), clients.size()))
                .getKVClient()
                .put(ByteSequence.from(key, StandardCharsets.UTF_8), VALUE)
                .thenApply(response -> response.getHeader().getRevision())
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public Watch watch(String prefix, Listener listener) throws Exception {
        CompletableFuture<Void> created = new CompletableFuture<>();
        WatchOption option =
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
        var watcher = clients.getFirst()
                .getWatchClient()
                .watch(
                        ByteSequence.from(prefix, StandardCharsets.UTF_8),
                        option,
                        response -> {
                            created.complete(null);
                            deliver(response, listener);
                        },
                        cause -> {
                            created.completeExceptionally(cause);
                            listener.onFailure(cause);
                        });
        created.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return watcher::close;
    }

    private static void deliver(WatchResponse response, Listener listener) {
        for (WatchEvent event : response.getEvents()) {
            listener.onPut(
                    event.getKeyValue().getKey().toString(StandardCharsets.UTF_8),
                    event.getKeyValue().getModRevision());
        }
    }
}
