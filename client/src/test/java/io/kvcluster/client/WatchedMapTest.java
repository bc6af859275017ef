package io.kvcluster.client;

import static io.kvcluster.client.FakeWatches.delete;
import static io.kvcluster.client.FakeWatches.put;
import static io.kvcluster.client.FakeWatches.reset;
import static io.kvcluster.client.FakeWatches.synced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WatchedMapTest {
    private final FakeCluster cluster = FakeCluster.inProcess(1);
    private final FakeWatches server = cluster.watches();
    private final Kv kv = new Kv(cluster.client(), RequestOptions.DEFAULT.within(Duration.ofSeconds(30)));
    private final List<String> changed = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        kv.close();
        cluster.close();
    }

    private WatchedMap open() {
        server.then(call -> call.send(reset("r"), put("f/a", "1", 1), put("f/b", "2", 2), synced("s")));
        WatchedMap map = kv.watchMap("f/");
        map.onChange(_ -> {
            throw new IllegalStateException("a listener fails");
        });
        map.onChange(changed::add);
        return map;
    }

    private FakeWatches.Call call() {
        return server.calls().getLast();
    }

    @Test
    void itIsCompleteAtOnceAndReportsOnlyRealChanges() {
        WatchedMap map = open();
        assertThat(map.getAll()).isEqualTo(Map.of("f/a", "1", "f/b", "2"));

        call().send(put("f/a", "1", 1), delete("f/never", 3), put("f/b", "3", 4), delete("f/a", 5));

        await().until(() -> changed.size() == 2);
        assertThat(changed).containsExactly("f/b", "f/a");
        assertThat(map.getAll()).isEqualTo(Map.of("f/b", "3"));
    }

    @Test
    void aNewListKeepsTheValuesUntilItEndsAndThenRemovesTheMissingOnes() {
        WatchedMap map = open();

        call().send(reset("r"), put("f/b", "3", 3));
        await().until(() -> changed.contains("f/b"));
        assertThat(map.get("f/a")).hasValue("1");

        call().send(synced("s"));
        await().until(() -> changed.contains("f/a"));
        assertThat(map.getAll()).isEqualTo(Map.of("f/b", "3"));
    }

    @Test
    void itKeepsItsValuesWhileAccessIsRevokedAndThenCatchesUp() {
        WatchedMap map = open();
        server.always(call -> call.fail(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN));

        call().fail(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN);
        await().untilAsserted(() -> assertThat(map.problem()).get().asString().contains("FORBIDDEN"));
        assertThat(map.get("f/a")).hasValue("1");

        server.always(call -> call.send(reset("r"), put("f/c", "4", 4), synced("s")));
        await().until(() -> map.problem().isEmpty());
        assertThat(map.getAll()).isEqualTo(Map.of("f/c", "4"));
    }

    @Test
    void aListThatStallsFailsInsteadOfReturningAPartOfTheKeys() {
        assertThat(kv.client().awaitConnected(Duration.ofSeconds(30))).isTrue();
        server.always(call -> call.send(reset("r"), put("f/a", "1", 1)));
        Kv impatient = new Kv(kv.client(), RequestOptions.DEFAULT.within(Duration.ofMillis(500)));

        assertThatExceptionOfType(KvException.class)
                .isThrownBy(() -> impatient.watchMap("f/"))
                .matches(KvException::retryable);
        await().until(() -> server.calls().stream().allMatch(FakeWatches.Call::isCancelled));
    }

    @Test
    void aKeyOutsideThePrefixAndAClosedMapAreErrors() {
        WatchedMap map = open();
        assertThatIllegalArgumentException().isThrownBy(() -> map.get("a")).withMessageContaining("prefix 'f/'");

        map.close();

        assertThatIllegalStateException().isThrownBy(() -> map.get("f/a"));
        await().until(call()::isCancelled);
    }

    @Test
    void closingTheClientClosesTheMap() {
        WatchedMap map = open();
        kv.close();
        await().untilAsserted(() -> assertThatIllegalStateException().isThrownBy(map::getAll));
    }
}
