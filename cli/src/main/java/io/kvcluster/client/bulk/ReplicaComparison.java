package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds the keys that differ between the replicas of a partition by reading each replica at level local. */
public final class ReplicaComparison {
    private final KvClient client;
    private final Ring ring;
    private final RequestOptions options;

    /** @param versions for each member name, the key's version, "nothing", or the reason why the read failed */
    public record Difference(int partition, ByteString key, Map<String, String> versions) {
        public Difference {
            versions = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(versions));
        }
    }

    public ReplicaComparison(KvClient client, Ring ring, RequestOptions options) {
        this.client = client;
        this.ring = ring;
        this.options = options.at(Level.LOCAL);
    }

    /**
     * @param limit the maximum number of differences to return
     * @throws IOException if too few replicas can list their keys
     */
    public List<Difference> findDifferences(int partition, int limit) throws IOException, InterruptedException {
        PartitionKeys keys = new PartitionKeys(client, options.timeout());
        PartitionKeys.Page page = null;
        List<Difference> differences = new ArrayList<>();
        while ((page == null || !page.last()) && differences.size() < limit) {
            page = keys.next(
                    partition, page == null ? ByteString.EMPTY : page.keys().getLast());
            Map<ByteString, Map<String, CompletableFuture<GetOutcome>>> requested = new LinkedHashMap<>();
            for (ByteString key : page.keys()) {
                Map<String, CompletableFuture<GetOutcome>> responses = new LinkedHashMap<>();
                for (Member member : ring.replicas(partition)) {
                    responses.put(member.getName(), client.getFromAsync(member.getStoreId(), key, options));
                }
                requested.put(key, responses);
            }
            requested.forEach((key, responses) -> {
                Map<String, String> held = new LinkedHashMap<>();
                responses.forEach((name, response) -> held.put(name, describeVersion(response.join())));
                if (new HashSet<>(held.values()).size() > 1 && differences.size() < limit) {
                    differences.add(new Difference(partition, key, held));
                }
            });
        }
        return List.copyOf(differences);
    }

    private static String describeVersion(GetOutcome outcome) {
        return switch (outcome) {
            case GetOutcome.Found found -> Long.toUnsignedString(found.version());
            case GetOutcome.NotFound _ -> "nothing";
            case GetOutcome.Failed(String reason, String _, boolean _) -> reason;
        };
    }
}
