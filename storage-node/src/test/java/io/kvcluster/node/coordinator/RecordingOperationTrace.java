package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the trace events of an operation as lines of text. */
record RecordingOperationTrace(List<String> events) implements OperationTrace {
    static final String CONTEXT = "this trace";

    @Override
    public ByteString context() {
        return ByteString.copyFromUtf8(CONTEXT);
    }

    @Override
    public void requested(String replica, Step step) {
        events.add("asked " + replica + " " + step);
    }

    @Override
    public void responded(String replica) {
        events.add("answered " + replica);
    }

    @Override
    public void hedged() {
        events.add("hedged");
    }

    @Override
    public void repaired(String replica) {
        events.add("repaired " + replica);
    }

    @Override
    public void merged(int siblings) {
        events.add("merged " + siblings);
    }

    @Override
    public void finished(@Nullable ConsistencyLevel level, Outcome outcome) {
        events.add("finished " + level + " " + outcome.getClass().getSimpleName());
    }
}
