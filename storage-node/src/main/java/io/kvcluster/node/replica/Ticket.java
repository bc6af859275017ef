package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One append in flight and the listeners that wait for it. */
final class Ticket {
    private final WriteListener first;
    /** Other writes that this append covers. Usually empty. */
    private List<WriteListener> followers = List.of();

    private List<Runnable> waiters = List.of();

    /** This node coordinates the write, so other replicas receive it before it is durable here. */
    boolean stamped;

    /** The append call has not returned yet. A synchronous result is handled after it returns. */
    boolean entering;

    boolean durableAtOnce;

    @Nullable Refusal refusedAtOnce;

    final RecordMeta meta;

    /** The lowest timestamp in the record that was not already durable. */
    final long oldest;

    Ticket(WriteListener first, RecordMeta meta, long oldest) {
        this.first = first;
        this.meta = meta;
        this.oldest = oldest;
    }

    void follow(WriteListener write) {
        if (followers.isEmpty()) {
            followers = new ArrayList<>();
        }
        followers.add(write);
    }

    void await(Runnable question) {
        if (waiters.isEmpty()) {
            waiters = new ArrayList<>();
        }
        waiters.add(question);
    }

    /** @param refusal null if the append is durable */
    void ended(@Nullable Refusal refusal) {
        tell(first, refusal);
        if (!followers.isEmpty()) {
            followers.forEach(follower -> tell(follower, refusal));
        }
        waiters.forEach(Runnable::run);
    }

    private static void tell(WriteListener listener, @Nullable Refusal refusal) {
        if (refusal == null) {
            listener.durable();
        } else {
            listener.refused(refusal);
        }
    }
}
