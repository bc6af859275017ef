package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Reading;
import io.kvcluster.client.ValueType;
import io.kvcluster.proto.kv.Sibling;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A value of a key, from the archive or from the cluster. */
record KeyValue(ByteString bytes, ValueType type, long version, Optional<Instant> expiresAt) {
    static KeyValue of(Sibling archived) {
        return new KeyValue(
                archived.getValue(),
                ValueType.of(archived.getValueType()),
                archived.getVersion(),
                archived.getExpiresAtMillis() == 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(archived.getExpiresAtMillis())));
    }

    /** Returns the value, or the siblings that are not deletes, newest first. */
    static List<KeyValue> allOf(Reading current) {
        if (!(current.outcome() instanceof GetOutcome.Found found)) {
            return List.of();
        }
        List<GetOutcome.Sibling> siblings = found.siblings();
        if (siblings.isEmpty()) {
            return List.of(new KeyValue(found.value(), current.valueType(), found.version(), current.expiresAt()));
        }
        return IntStream.range(0, siblings.size())
                .filter(i -> !siblings.get(i).deleted())
                .mapToObj(i -> new KeyValue(
                        siblings.get(i).value(),
                        current.valueType(),
                        siblings.get(i).version(),
                        current.siblingsExpireAt().get(i)))
                .toList();
    }
}
