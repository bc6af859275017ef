package io.kvcluster.e2e.backup;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.traffic.SizedValues;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * All values of a cluster. The times enclose the reads, and are epoch milliseconds of the cluster's clock.
 */
public record Contents(Map<String, Value> values, long startMillis, long endMillis) {
    /** @param expiryMillis 0 if the value does not expire */
    public record Value(String text, long version, long expiryMillis) {}

    public static Contents read(KvClient client, Duration clockOffset) {
        long start = Instant.now().plus(clockOffset).toEpochMilli();
        Map<String, Value> values = new TreeMap<>();
        client.values(ByteString.EMPTY, Duration.ofSeconds(30)).forEach(each -> {
            GetOutcome.Found found = (GetOutcome.Found) each.reading().outcome();
            long expiry = each.reading().expiresAt().map(Instant::toEpochMilli).orElse(0L);
            values.put(each.key().toStringUtf8(), new Value(SizedValues.label(found.value()), found.version(), expiry));
        });
        return new Contents(values, start, Instant.now().plus(clockOffset).toEpochMilli());
    }
}
