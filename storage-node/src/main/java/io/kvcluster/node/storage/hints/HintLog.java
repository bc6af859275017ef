package io.kvcluster.node.storage.hints;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Durably stores writes that other stores missed, until they are delivered. Hints survive restarts, crashes and
 * compaction.
 *
 * <p>The hints of one target have ascending IDs, are replayed in that order and are acknowledged as a prefix. A
 * delivered hint may reappear after a crash, so replay must be idempotent, as a merge is. A hint that exceeds the
 * {@link HintBounds} is rejected; it never evicts another.
 *
 * <p>Callable on any loop. Each callback runs once, on the given loop.
 */
public interface HintLog {
    /**
     * Stores a hint for {@code target}.
     *
     * @param record the complete encoded record, in the format that {@code RecordStore} accepts
     * @param hlc the highest HLC timestamp in the record, which determines the hint's age
     */
    void append(long target, int partition, Key key, byte[] record, long hlc, Loop caller, Consumer<AppendResult> done);

    /**
     * Reads the target's hints with IDs above {@code after}, oldest first.
     *
     * @param after 0, or {@link Page#upTo} of the previous page
     * @param maxHints 1..10,000; a page also ends at {@link HintBounds#PAGE_BYTES}
     */
    void page(long target, long after, int maxHints, Loop caller, Consumer<PageResult> done);

    /** Acknowledges the target's hints with IDs up to {@code upTo}. {@code durable} runs once that is in the log. */
    void acknowledge(long target, long upTo, Loop caller, Runnable durable);

    /** Discards all current hints of the target. Hints appended later are not affected. */
    void discardAll(long target, Loop caller, Runnable durable);

    /** Returns recent statistics. Thread-safe. */
    Report report();

    /** One write that a store missed. */
    record Hint(long id, int partition, Key key, byte[] record, long hlc) {}

    /** The result of an append. */
    sealed interface AppendResult {
        /** The hint is durable. */
        record Stored(long id) implements AppendResult {}

        /**
         * A limit was reached, and nothing was written.
         *
         * @param bound the name and value of the limit
         */
        record Full(String bound) implements AppendResult {}

        record Refused(LogEntry.Refusal why) implements AppendResult {}
    }

    /** The result of reading a page. */
    sealed interface PageResult {
        /** Recovery is still running, the disk is busy or compaction moved the hints. Retry later. */
        record Unavailable(String why) implements PageResult {}
    }

    /**
     * A page of hints.
     *
     * @param upTo the ID to pass to {@link #acknowledge} once the whole page is delivered
     * @param lost the partitions of corrupt hints on this page, which need anti-entropy repair with the target
     * @param last whether there are currently no further hints
     */
    record Page(List<Hint> hints, long upTo, Set<Integer> lost, boolean last) implements PageResult {
        public Page {
            hints = List.copyOf(hints);
        }
    }

    /** @param recovered whether the log has been scanned since startup; until then, only new hints are counted */
    record Report(boolean recovered, Map<Long, Target> targets) {
        public Report {
            targets = Map.copyOf(targets);
        }

        public long hints() {
            return targets.values().stream().mapToLong(Target::hints).sum();
        }

        public long bytes() {
            return targets.values().stream().mapToLong(Target::bytes).sum();
        }
    }

    /**
     * Statistics of the hints for one target store.
     *
     * @param bytes their size in the log
     * @param oldestHlc HLC timestamp of the first hint; its upper 48 bits are milliseconds
     */
    record Target(long hints, long bytes, long oldestHlc) {}
}
