package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The client of one watch in a script. It records the events and builds a cache from them. */
final class WatchProbe implements KeyWatcher.Sink {
    private final MoveScript script;
    private final List<WatchEvent> events = new ArrayList<>();
    private final Map<Key, String> cache = new TreeMap<>();

    /** The cached keys that were not sent since the last reset. */
    private final Set<Key> unconfirmed = new HashSet<>();

    private KeyWatcher.Subscription subscription = KeyWatcher.Subscription.ENDED;
    private @Nullable Map<Key, String> cacheAtSynced;
    private Outcome.@Nullable NotApplied error;
    private String token = "";
    private boolean ready = true;
    private boolean pausesAtChange;

    private WatchProbe(MoveScript script) {
        this.script = script;
    }

    /** Opens a watch without advancing the time, so no event has arrived yet. */
    static WatchProbe open(MoveScript script, SimMachine machine, KeyWatcher.Query query) {
        WatchProbe probe = new WatchProbe(script);
        probe.subscription = StrongScript.core(machine).clients().watch(query, probe);
        return probe;
    }

    // --- the sink

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void accept(WatchEvent event) {
        if (error != null) {
            script.cluster.reportViolation("a watch sent " + event + " after its error");
        }
        events.add(event);
        switch (event) {
            case WatchEvent.Put put -> onChange(put.key(), value(put));
            case WatchEvent.Delete delete -> onChange(delete.key(), null);
            case WatchEvent.Progress progress -> token = progress.token();
            case WatchEvent.Reset reset -> {
                token = reset.token();
                cacheAtSynced = null;
                unconfirmed.addAll(cache.keySet());
            }
            case WatchEvent.Synced synced -> {
                token = synced.token();
                cache.keySet().removeAll(unconfirmed);
                unconfirmed.clear();
                cacheAtSynced = Map.copyOf(cache);
            }
        }
    }

    private void onChange(Key key, @Nullable String value) {
        unconfirmed.remove(key);
        cache.compute(key, (_, _) -> value);
        if (pausesAtChange) {
            pausesAtChange = false;
            ready = false;
        }
    }

    private static String value(WatchEvent.Put put) {
        return new String(put.read().siblings().getFirst().value(), StandardCharsets.UTF_8);
    }

    @Override
    public void fail(Outcome.NotApplied failure) {
        error = failure;
    }

    // --- actions

    /** Returns a listing watch that continues from this one's cache and token. */
    WatchProbe reconnect(SimMachine machine, KeyRange range) {
        WatchProbe next = new WatchProbe(script);
        next.cache.putAll(cache);
        next.unconfirmed.addAll(unconfirmed);
        next.token = cancel();
        next.subscription = StrongScript.core(machine).clients().watch(new KeyWatcher.Query(range, true, token), next);
        return next;
    }

    void pause() {
        ready = false;
    }

    /** Reads until the next put or delete, and pauses there. */
    void readOneChange() {
        pausesAtChange = true;
        unpause();
        await("the watch sends a change", () -> !ready);
    }

    void unpause() {
        ready = true;
        subscription.resume();
    }

    /** Ends the watch, and returns its last token. */
    String cancel() {
        subscription.cancel();
        return token;
    }

    // --- waiting

    /** Returns the cache as it was when the event arrived. */
    Map<Key, String> awaitSynced() {
        await("the watch is synced", () -> cacheAtSynced != null);
        return Objects.requireNonNull(cacheAtSynced);
    }

    void awaitProgress() {
        int before = events(WatchEvent.Progress.class).size();
        await("the watch sends a token", () -> events(WatchEvent.Progress.class).size() > before);
    }

    Outcome.NotApplied awaitError() {
        script.await("the watch ends", () -> error != null);
        return Objects.requireNonNull(error);
    }

    private void await(String what, BooleanSupplier condition) {
        script.await(what, () -> error != null || condition.getAsBoolean());
        assertThat(error).as("the error of the watch").isNull();
    }

    // --- results

    Map<Key, String> cache() {
        return Map.copyOf(cache);
    }

    boolean isSynced() {
        return cacheAtSynced != null;
    }

    Outcome.@Nullable NotApplied error() {
        return error;
    }

    <T extends WatchEvent> List<T> events(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The values of all puts, in order. */
    List<String> values() {
        return events(WatchEvent.Put.class).stream().map(WatchProbe::value).toList();
    }
}
