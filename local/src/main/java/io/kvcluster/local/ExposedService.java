package io.kvcluster.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.local.kubelet.Kubelet;
import io.kvcluster.local.kubelet.RunningPod;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the Service behind the forwarded localhost ports to pod addresses. The Service is cached and readiness comes
 * from the kubelet, so forwarding continues while the API server is down.
 */
final class ExposedService {
    private final Kubelet kubelet;
    private volatile @Nullable ObjectNode service;

    ExposedService(Kubelet kubelet) {
        this.kubelet = kubelet;
    }

    void expose(ObjectNode newest) {
        service = newest;
    }

    /** Returns the target addresses of the ready pods for the given Service port. */
    List<InetSocketAddress> targets(int port) {
        ObjectNode exposed = service;
        List<InetSocketAddress> targets = new ArrayList<>();
        if (exposed == null) {
            return targets;
        }
        LabelSelector selector = LabelSelector.ofLabels(Json.at(exposed, "spec", "selector"));
        for (RunningPod pod : kubelet.pods()) {
            if (pod.ready()
                    && pod.namespace().equals(Json.text(exposed, "metadata", "namespace"))
                    && selector.test(pod.pod())) {
                targets.add(new InetSocketAddress(pod.address(), targetPort(exposed, port, pod.pod())));
            }
        }
        return targets;
    }

    private static int targetPort(JsonNode service, int port, JsonNode pod) {
        for (JsonNode known : Json.at(service, "spec", "ports")) {
            if (known.path("port").asInt() == port) {
                JsonNode target = known.path("targetPort");
                return target.isNumber() ? target.asInt() : namedPort(pod, target.asText(), port);
            }
        }
        return port;
    }

    private static int namedPort(JsonNode pod, String name, int defaultPort) {
        for (JsonNode container : Json.at(pod, "spec", "containers")) {
            for (JsonNode named : container.path("ports")) {
                if (Json.text(named, "name").equals(name)) {
                    return named.path("containerPort").asInt();
                }
            }
        }
        return defaultPort;
    }
}
