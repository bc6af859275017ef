package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.TestMemory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ValuePageReadTest {
    private final MapHandler store = new MapHandler();
    private final MemoryAccount account = TestMemory.account();

    @Test
    void pagesAreBoundedInBytesAndCoverEveryKeyOnce() {
        int[] sizes = {400_000, 400_000, 400_000, Limits.VALUE_BYTES, 1, 1};
        for (int i = 0; i < sizes.length; i++) {
            store.values.put(key(i), new byte[sizes[i]]);
        }
        List<List<Key>> pages = new ArrayList<>();
        Optional<Key> next = Optional.empty();
        do {
            var page = (ValuePageRead.Result.Page) read(next, 1_000).join();
            pages.add(keys(page));
            next = page.next();
        } while (next.isPresent());

        assertThat(pages)
                .containsExactly(List.of(key(0), key(1)), List.of(key(2)), List.of(key(3)), List.of(key(4), key(5)));
        assertThat(store.receivedCommands).allMatch(get -> get.request().level() == ConsistencyLevel.QUORUM);
    }

    @Test
    void aVanishedKeyIsOmittedAndPagingContinuesAfterIt() {
        fill(3);
        store.overrideOutcome(get ->
                get.key().equals(key(1)) ? new Outcome.Read(List.of(), new byte[0], MapHandler.SERVING_INFO) : null);

        var page = (ValuePageRead.Result.Page) read(Optional.empty(), 2).join();

        assertThat(keys(page)).containsExactly(key(0));
        assertThat(page.next()).contains(key(1));
    }

    @Test
    void aFailedReadFailsThePage() {
        fill(20);
        store.overrideOutcome(get -> get.key().equals(key(11)) ? new Outcome.Unknown(Reason.TIMEOUT, "late") : null);

        var failed = (ValuePageRead.Result.Failed) read(Optional.empty(), 1_000).join();

        assertThat(failed.problem().reason()).isEqualTo(Reason.TIMEOUT);
        assertThat(failed.problem().retryable()).isTrue();
    }

    @Test
    void anOverloadedReadEndsAPageThatHasItems() {
        fill(20);
        store.overrideOutcome(get -> get.key().equals(key(11)) ? ResponseMemory.FULL : null);

        var page = (ValuePageRead.Result.Page) read(Optional.empty(), 1_000).join();

        assertThat(page.items()).hasSize(11);
        assertThat(page.next()).contains(key(10));
    }

    @Test
    void valuesCountTowardsTheResponseMemory() {
        fill(20);
        account.charge(account.max());

        var failed = (ValuePageRead.Result.Failed) read(Optional.empty(), 1_000).join();

        assertThat(failed.problem().reason()).isEqualTo(Reason.OVERLOADED);
    }

    @Test
    void readsInFlightAreLimitedAndMayCompleteInAnyOrder() {
        fill(500);
        Deque<Consumer<Outcome>> pending = new ArrayDeque<>();
        store.handleWith((_, done) -> pending.push(done));

        CompletableFuture<ValuePageRead.Result> result = read(Optional.empty(), 1_000);
        int most = 0;
        while (!pending.isEmpty()) {
            most = Math.max(most, pending.size());
            pending.pop().accept(ScriptedWatcher.put("any", new byte[1]).read());
        }

        assertThat(most).isEqualTo(ValuePageRead.MAX_WAVE);
        assertThat(result).isDone();
        assertThat(keys((ValuePageRead.Result.Page) result.join())).hasSize(500).isSorted();
    }

    private CompletableFuture<ValuePageRead.Result> read(Optional<Key> after, int limit) {
        CompletableFuture<ValuePageRead.Result> result = new CompletableFuture<>();
        MemoryLease memory = account.newLease();
        ValuePageRead.start(
                store, store, new KeyFinder.Query(new byte[0], after, limit, 0), "", memory, result::complete);
        return result;
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            store.values.put(key(i), new byte[10]);
        }
    }

    private static List<Key> keys(ValuePageRead.Result.Page page) {
        return page.items().stream().map(ValuePageRead.Item::key).toList();
    }

    private static Key key(int number) {
        return Key.of("k%03d".formatted(number).getBytes(StandardCharsets.UTF_8));
    }
}
