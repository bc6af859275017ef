package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.proto.peer.ForwardAnswer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of an {@link Execution} that reads a whole record. Confined to the partition's loop. */
final class RecordRead {
    private final boolean fromLeader;
    private final @Nullable KeyRecord included;
    private final Consumer<RecordRead> done;
    private @Nullable ReadRecord result;
    private @Nullable Outcome outcome;

    private RecordRead(boolean fromLeader, @Nullable KeyRecord included, Consumer<RecordRead> done) {
        this.fromLeader = fromLeader;
        this.included = included;
        this.done = done;
    }

    /** For a key that the Raft group controls. */
    static RecordRead fromLeader(Consumer<RecordRead> done) {
        return new RecordRead(true, null, done);
    }

    /** @param local a record to merge with the responses of the quorum; null for none */
    static RecordRead including(@Nullable KeyRecord local, Consumer<RecordRead> done) {
        return new RecordRead(false, local, done);
    }

    boolean isFromLeader() {
        return fromLeader;
    }

    @Nullable KeyRecord included() {
        return included;
    }

    /** Keeps the result, and returns the outcome with which to complete the execution. */
    Outcome found(ReadRecord found, Outcome.ServingInfo servedBy) {
        result = found;
        return new Outcome.Read(List.of(), new byte[0], servedBy);
    }

    void complete(Outcome last) {
        outcome = last;
        done.accept(this);
    }

    /** Null if the read failed. */
    @Nullable ReadRecord result() {
        return result;
    }

    /** The response to a node that forwarded this read. */
    ForwardAnswer toResponse() {
        ReadRecord found = result;
        return found == null
                ? ForwardCodec.encode(Objects.requireNonNull(outcome))
                : ForwardAnswer.newBuilder().setRecord(found.encode()).build();
    }
}
