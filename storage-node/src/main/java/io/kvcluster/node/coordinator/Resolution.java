package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.ClientWrite;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.resolver.Resolvers;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies conflict policy Custom: replicas keep siblings, and the user's resolver merges them into one value. A read
 * returns the result without storing it. A write stores it under the write's own dot, with a context that covers the
 * merged siblings, so versions that the coordinator has not seen remain siblings. If the resolver fails, the behavior
 * is that of Siblings. Confined to the operation's loop.
 */
final class Resolution {
    private final Coordination.@Nullable Custom custom;
    private final NodeHlc hlc;

    Resolution(Coordination.@Nullable Custom custom, NodeHlc hlc) {
        this.custom = custom;
        this.hlc = hlc;
    }

    /** Passes the record as a reader sees it to {@code done}. */
    void view(Key key, KeyRecord record, long nowMillis, Loop loop, Consumer<KeyRecord> done) {
        Coordination.Custom with = custom;
        String name = with == null ? null : with.name().get();
        List<byte[]> values = name == null ? List.of() : values(record, nowMillis, Context.EMPTY);
        if (with == null || name == null || values.isEmpty()) {
            done.accept(record);
        } else if (values.size() == 1) {
            done.accept(of(record, values.getFirst()));
        } else {
            with.resolvers()
                    .resolve(
                            name,
                            key,
                            values,
                            loop,
                            merged -> done.accept(merged == null ? record : of(record, merged)));
        }
    }

    /** Merges the write with the local siblings before it gets a timestamp. */
    void write(ReplicaSet replication, Key key, ClientWrite write, Consumer<ClientWrite> then) {
        Coordination.Custom with = custom;
        String name = with == null ? null : with.name().get();
        if (with == null || name == null) {
            then.accept(write);
            return;
        }
        replication.local().read(key, replication.ring().epoch(), Integer.MAX_VALUE, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] encoded = held.encoded();
                KeyRecord record = encoded == null ? null : replication.local().decodeOrReportCorrupt(key, encoded);
                if (record == null) {
                    then.accept(write); // absent or corrupt; the write itself reports corruption
                } else {
                    merge(with.resolvers(), name, record, replication.loop(), key, write, then);
                }
            }

            @Override
            public void refused(Refusal why) {
                then.accept(write); // the write itself gets and reports the same refusal
            }
        });
    }

    private void merge(
            Resolvers resolvers,
            String name,
            KeyRecord held,
            Loop loop,
            Key key,
            ClientWrite write,
            Consumer<ClientWrite> then) {
        byte[] value = write.value();
        List<byte[]> values = new ArrayList<>(values(held, Hlc.millis(hlc.moment()), write.context()));
        if (value == null || values.isEmpty()) {
            // A delete supersedes all local siblings, because readers saw them merged into one value.
            then.accept(write.withValue(value, held.context()));
            return;
        }
        values.add(value);
        resolvers.resolve(
                name,
                key,
                values,
                loop,
                merged -> then.accept(merged == null ? write : write.withValue(merged, held.context())));
    }

    /** The values of the live siblings that the context does not cover. */
    private static List<byte[]> values(KeyRecord record, long nowMillis, Context seen) {
        return record.siblings().stream()
                .filter(sibling -> sibling.isLive(nowMillis) && !seen.covers(sibling.dot()))
                .map(Sibling::value)
                .toList();
    }

    private static KeyRecord of(KeyRecord record, byte[] value) {
        Sibling one = Sibling.value(record.greatest().orElseThrow(), value);
        return new KeyRecord(record.ownership(), List.of(one), record.context());
    }
}
