package io.kvcluster.e2e.link;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The value of an existing key. */
record Stored(String value, long version) {
    /** Reads all keys of the cluster. */
    static Map<String, Stored> in(Cluster cluster) {
        Map<String, Stored> values = new TreeMap<>();
        try (KvClient client = cluster.connect()) {
            client.values(ByteString.EMPTY, Duration.ofSeconds(30)).forEach(each -> {
                GetOutcome.Found found = (GetOutcome.Found) each.reading().outcome();
                values.put(each.key().toStringUtf8(), new Stored(found.value().toStringUtf8(), found.version()));
            });
        }
        return values;
    }
}
