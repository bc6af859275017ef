package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Builds a run that passes every check, then tampers with it. */
class WatchCheckerTest {
    private static final Received RESET = new Received.Reset();
    private static final Received SYNCED = new Received.Synced();

    private final List<Received> events = new ArrayList<>(List.of(
            RESET,
            put("kept", "a", 1),
            put("deleted", "b", 2),
            SYNCED,
            put("expired", "c", 3),
            new Received.Delete("deleted", 4),
            SYNCED,
            new Received.Delete("expired", 3),
            put("kept", "d", 5)));
    private final Map<String, Versioned> store = new HashMap<>(Map.of("kept", new Versioned("d", 5)));
    private final List<Operation> writes = new ArrayList<>();
    private int reopened = 1;
    private String failure = "";

    WatchCheckerTest() {
        write("kept", "a", Outcome.applied());
        write("deleted", "b", Outcome.applied());
        write("expired", "c", Outcome.applied());
        write("kept", "d", Outcome.unknown("timeout"));
        write("kept", "rejected", Outcome.notApplied("overloaded"));
        writes.add(new Operation(6, "c6", "deleted", Action.delete(), Outcome.applied(), 6, 7));
    }

    private static Received put(String key, String value, long version) {
        return new Received.Put(key, value, version);
    }

    private void write(String key, String value, Outcome outcome) {
        int id = writes.size() + 1;
        writes.add(new Operation(id, "c" + id, key, Action.put(value), outcome, id, id + 1));
    }

    private WatchRun run() {
        return new WatchRun(List.of(new WatchLog("w", events, reopened, failure)), store, List.of(new History(writes)));
    }

    private WatchChecker checker() {
        return new WatchChecker(run());
    }

    private static void assertReports(List<String> messages, String text) {
        assertThat(messages).singleElement().asString().contains(text);
    }

    @Test
    void acceptsRepeatedEventsAndCollectedTombstones() {
        events.addAll(
                List.of(put("kept", "d", 5), new Received.Delete("deleted", 0), new Received.Delete("unseen", 9)));

        assertThat(checker().staleCaches()).isEmpty();
        assertThat(checker().decreasingVersions()).isEmpty();
        assertThat(checker().inventedValues()).isEmpty();
        assertThat(checker().coverageGaps(true)).isEmpty();
    }

    @Test
    void rejectsAMissedUpdate() {
        events.removeLast();
        assertReports(checker().staleCaches(), "kept is Versioned[value=a, version=1] in the cache");
    }

    @Test
    void rejectsAMissedKey() {
        store.put("new", new Versioned("e", 6));
        assertReports(checker().staleCaches(), "new is null in the cache");
    }

    @Test
    void rejectsAMissedExpiry() {
        events.remove(new Received.Delete("expired", 3));
        assertReports(
                checker().staleCaches(), "expired is Versioned[value=c, version=3] in the cache and null in the store");
    }

    @Test
    void rejectsTheRightValueWithAnotherVersion() {
        store.put("kept", new Versioned("d", 6));
        assertReports(checker().staleCaches(), "version=6");
    }

    @Test
    void rejectsAWatchThatEnded() {
        failure = "HISTORY_GONE";
        assertReports(checker().staleCaches(), "ended with HISTORY_GONE");
    }

    @Test
    void aCompleteListDiscardsTheKeysThatItOmits() {
        events.addAll(List.of(put("gone", "e", 6), RESET, put("kept", "d", 5)));
        assertReports(checker().staleCaches(), "gone is");

        events.add(SYNCED);
        assertThat(checker().staleCaches()).isEmpty();

        events.addAll(List.of(RESET, put("kept", "d", 5), RESET, SYNCED));
        assertReports(checker().staleCaches(), "kept is null in the cache");
    }

    @Test
    void rejectsAnOlderPutEvenAfterAList() {
        events.addAll(List.of(RESET, put("kept", "a", 1), SYNCED, put("kept", "d", 5)));
        assertThat(checker().staleCaches()).isEmpty();
        assertReports(checker().decreasingVersions(), "value=a, version=1] is 4 below");
    }

    @Test
    void rejectsAnOlderDelete() {
        events.add(new Received.Delete("kept", 4));
        assertReports(checker().decreasingVersions(), "Delete[key=kept, version=4]");
    }

    @Test
    void rejectsAnOlderPutAfterACollectedTombstone() {
        events.addAll(List.of(new Received.Delete("deleted", 0), put("deleted", "b", 2)));
        assertReports(checker().decreasingVersions(), "key=deleted");
    }

    @Test
    void rejectsUnwrittenAndRejectedValuesAndThoseOfOtherKeys() {
        events.addAll(List.of(put("kept", "unwritten", 6), put("kept", "rejected", 7), put("kept", "b", 8)));
        assertReports(checker().inventedValues(), "w has 3 values that no client wrote");
    }

    @Test
    void anExpiryWithAHigherVersionCountsOnlyIfNoClientDeletedTheKey() {
        events.set(events.indexOf(new Received.Delete("expired", 3)), new Received.Delete("expired", 4));
        assertThat(checker().coverageGaps(true)).isEmpty();

        writes.add(new Operation(7, "c7", "expired", Action.delete(), Outcome.applied(), 7, 8));
        assertReports(checker().coverageGaps(true), "no cached value expired");
    }

    @Test
    void rejectsARunWithoutEvents() {
        events.clear();
        store.clear();
        reopened = 0;
        assertThat(checker().staleCaches()).isEmpty();
        assertThat(checker().coverageGaps(false).toString())
                .contains(
                        "no cached key was deleted",
                        "no cached value expired",
                        "the store is empty",
                        "no watch was closed");
    }

    @Test
    void rejectsAWatcherThatIsMostlyListing() {
        events.addAll(List.of(RESET, put("kept", "d", 5), SYNCED));
        assertReports(checker().coverageGaps(false), "most put events arrived during a list");
    }

    @Test
    void rejectsAWatcherThatAlwaysListsAgain() {
        events.add(events.lastIndexOf(SYNCED), RESET);
        assertReports(checker().coverageGaps(false), "never resumed without a list");
    }

    @Test
    void requiresAReconnectOnlyIfEveryNodeRestarted() {
        List<Received> connected = new ArrayList<>(events);
        connected.remove(connected.lastIndexOf(SYNCED));
        WatchChecker checker = new WatchChecker(new WatchRun(
                List.of(new WatchLog("w", events, 1, ""), new WatchLog("connected", connected, 0, "")),
                store,
                List.of(new History(writes))));

        assertThat(checker.coverageGaps(false)).isEmpty();
        assertReports(checker.coverageGaps(true), "connected has 1 coverage gaps");
    }

    @Test
    void theTableCountsEventsReconnectsAndResets() {
        events.addAll(List.of(new Received.Disconnected("SHUTTING_DOWN"), RESET, put("kept", "d", 5), SYNCED));
        assertThat(run().table()).endsWith("| w | 5 | 2 | 1 | 1 | 1 SHUTTING_DOWN | 1 | 1 | 1 |");
    }
}
