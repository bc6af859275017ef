package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Assigns the node ports of a Service. Nothing listens on them, and a port that the Service names is not checked. */
final class NodePorts {
    private static final int FIRST = 30000;
    private static final int LAST = 32767;

    private NodePorts() {}

    /** A port keeps its node port until the Service gets a type without them. */
    static void assign(ObjectNode service, @Nullable ObjectNode old, Transaction tx) {
        JsonNode ports = Json.at(service, "spec", "ports");
        if (!Set.of("NodePort", "LoadBalancer").contains(Json.text(service, "spec", "type"))) {
            ports.forEach(port -> ((ObjectNode) port).remove("nodePort"));
            return;
        }
        Set<Integer> own = new HashSet<>();
        ports.forEach(port -> own.add(of(port)));
        Set<Integer> taken = new HashSet<>(own);
        tx.list(BuiltInKinds.SERVICE.resource(), "")
                .forEach(other -> Json.at(other, "spec", "ports").forEach(port -> taken.add(of(port))));
        for (JsonNode port : ports) {
            if (of(port) == 0) {
                int kept = old == null ? 0 : earlier(old, port);
                ((ObjectNode) port).put("nodePort", kept != 0 && own.add(kept) ? kept : free(taken));
                taken.add(of(port));
            }
        }
    }

    private static int of(JsonNode port) {
        return port.path("nodePort").asInt(0);
    }

    private static int earlier(ObjectNode old, JsonNode port) {
        return Json.at(old, "spec", "ports")
                .valueStream()
                .filter(each -> Json.text(each, "name").equals(Json.text(port, "name")))
                .mapToInt(NodePorts::of)
                .findFirst()
                .orElse(0);
    }

    private static int free(Set<Integer> taken) {
        return IntStream.rangeClosed(FIRST, LAST)
                .filter(port -> !taken.contains(port))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no free node port for the Service"));
    }
}
