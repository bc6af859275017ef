package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends entries of a segment under compaction to the log again and tracks their completion. Owned by one event loop.
 * Completes after {@link #finish} has been called and all appends and subtasks have finished.
 */
public final class Relocation {
    private final LogWriter log;
    private final int owner;
    private final Consumer<Result> done;
    private int pending = 1;
    private long bytes;
    private @Nullable String failure;

    /**
     * The outcome of a relocation.
     *
     * @param bytes bytes appended
     * @param failure the first failure, or empty on success
     */
    public record Result(long bytes, Optional<String> failure) {}

    Relocation(LogWriter log, int owner, Consumer<Result> done) {
        this.log = log;
        this.owner = owner;
        this.done = done;
    }

    /** Appends the entry again. On success, {@code durable} receives its new location. */
    public void add(StoredEntry entry, Consumer<Location> durable) {
        pending++;
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                durable.accept(head.at());
                bytes += head.at().bytes();
                finish();
            }

            @Override
            public void onRefused(Refusal reason) {
                fail("the log rejected a relocated entry: " + reason);
                finish();
            }
        };
        log.append(LogEntry.relocationOf(entry, owner, callback)).ifPresent(callback::onRefused);
    }

    /** Registers a subtask on another loop. Must be followed by one call of {@link #completeSubtask}. */
    public void beginSubtask() {
        pending++;
    }

    public void completeSubtask(Result part) {
        bytes += part.bytes;
        part.failure.ifPresent(this::fail);
        finish();
    }

    /** Marks the relocation as failed, so that the segment is not removed. */
    public void fail(String reason) {
        failure = failure == null ? reason : failure;
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Signals that the creator adds no more entries. */
    public void finish() {
        if (--pending == 0) {
            done.accept(new Result(bytes, Optional.ofNullable(failure)));
        }
    }
}
