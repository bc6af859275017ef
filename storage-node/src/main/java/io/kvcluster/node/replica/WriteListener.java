package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import java.util.function.Consumer;

/** Receives exactly one result, on the partition's loop. */
public interface WriteListener {
    /** The record, or one that covers it, is durable, and the write's epoch is still valid. */
    void durable();

    void refused(Refusal why);

    static WriteListener of(Runnable durable, Consumer<Refusal> refused) {
        return new WriteListener() {
            @Override
            public void durable() {
                durable.run();
            }

            @Override
            public void refused(Refusal why) {
                refused.accept(why);
            }
        };
    }
}
