package io.kvcluster.history;

/** Checks one consistency property of a history. Implementations are stateless and thread-safe. */
public interface HistoryCheck {
    String name();

    Verdict check(History history);

    /** Returns this check, configured to cover every operation of the bundled known histories. */
    default HistoryCheck forKnownHistories() {
        return this;
    }
}
