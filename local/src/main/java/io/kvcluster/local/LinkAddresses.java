package io.kvcluster.local;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Translates the localhost addresses in {@code spec.link} when the clusters listen on other ports than these name. */
public final class LinkAddresses {
    private final Map<String, String> replacements = new HashMap<>();

    void add(int from, int to) {
        if (from != to) {
            replacements.put("localhost:" + from, "localhost:" + to);
            replacements.put("127.0.0.1:" + from, "127.0.0.1:" + to);
        }
    }

    /** Changes the link address of a KvCluster if it needs a translation, and returns the new address. */
    public Optional<String> translate(ObjectNode cluster) {
        Optional<String> address = Optional.ofNullable(replacements.get(Json.text(cluster, "spec", "link", "address")));
        address.ifPresent(value -> cluster.withObject("/spec/link").put("address", value));
        return address;
    }
}
