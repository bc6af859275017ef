package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Head;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends entries of a segment under compaction to the log again and tracks their completion. Owned by one event loop.
 * Completes after {@link #end} has been called and all appends and subtasks have finished.
 */
public final class Copies {
    private final LogWriter log;
    private final int owner;
    private final Consumer<Result> done;
    private int onTheWay = 1;
    private long bytes;
    private @Nullable String why;

    /**
     * The outcome of a relocation.
     *
     * @param bytes bytes appended
     * @param why the first failure, or empty on success
     */
    public record Result(long bytes, Optional<String> why) {}

    Copies(LogWriter log, int owner, Consumer<Result> done) {
        this.log = log;
        this.owner = owner;
        this.done = done;
    }

    /** Appends the entry again. On success, {@code durable} receives its new location. */
    public void add(StoredEntry entry, Consumer<Location> durable) {
        onTheWay++;
        LogEntry.End end = new LogEntry.End() {
            @Override
            public void durable(Head head) {
                durable.accept(head.at());
                bytes += head.at().bytes();
                end();
            }

            @Override
            public void refused(Refusal reason) {
                fail("the log rejected a relocated entry: " + reason);
                end();
            }
        };
        log.append(LogEntry.copy(entry, owner, end)).ifPresent(end::refused);
    }

    /** Registers a subtask on another loop. Must be followed by one call of {@link #ended}. */
    public void begun() {
        onTheWay++;
    }

    public void ended(Result part) {
        bytes += part.bytes;
        part.why.ifPresent(this::fail);
        end();
    }

    /** Marks the relocation as failed, so that the segment is not removed. */
    public void fail(String reason) {
        why = why == null ? reason : why;
    }

    public boolean failed() {
        return why != null;
    }

    /** Signals that the creator adds no more entries. */
    public void end() {
        if (--onTheWay == 0) {
            done.accept(new Result(bytes, Optional.ofNullable(why)));
        }
    }
}
