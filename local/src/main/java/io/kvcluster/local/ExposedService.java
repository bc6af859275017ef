package io.kvcluster.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.local.kubelet.Kubelet;
import io.kvcluster.local.kubelet.RunningPod;
import io.kvcluster.local.proxy.Forwarder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pair of localhost ports that forward to the ready pods of a Service. The Service is cached and readiness comes
 * from the kubelet, so forwarding continues while the API server is down. A third port serves HTTPS on demand.
 */
final class ExposedService implements AutoCloseable {
    private static final int HTTP = 8080;
    private static final int GRPC = 50051;
    private static final int HTTPS = 8443;

    private final Kubelet kubelet;
    private final Forwarder http;
    private final Forwarder grpc;
    private final int preferredHttpsPort;
    private volatile @Nullable Forwarder https;
    private volatile @Nullable ObjectNode service;

    /** @throws LocalException if a port is in use; neither is left open */
    ExposedService(Kubelet kubelet, LocalConfig.Ports ports) throws IOException {
        this.kubelet = kubelet;
        this.preferredHttpsPort = ports.https();
        this.http = forwarder("HTTP", "--http-port", ports.http(), HTTP);
        try {
            this.grpc = forwarder("gRPC", "--grpc-port", ports.grpc(), GRPC);
        } catch (LocalException e) {
            http.close();
            throw e;
        }
    }

    private Forwarder forwarder(String purpose, String option, int port, int servicePort) {
        try {
            return Forwarder.start(port, () -> targets(servicePort));
        } catch (IOException e) {
            throw LocalException.cannotListen(purpose + " requests", port, option, e);
        }
    }

    int httpPort() {
        return http.port();
    }

    int grpcPort() {
        return grpc.port();
    }

    /** Returns 0 if HTTPS is closed. */
    int httpsPort() {
        Forwarder open = https;
        return open == null ? 0 : open.port();
    }

    /** Opens the HTTPS port, or a free port if it is in use: that must not stop a running cluster. */
    void openHttps(Consumer<String> report) {
        try {
            https = forwarder("HTTPS", "--https-port", preferredHttpsPort, HTTPS);
        } catch (LocalException e) {
            report.accept("Using a free port instead: " + e.getMessage());
            https = forwarder("HTTPS", "--https-port", 0, HTTPS);
        }
    }

    void closeHttps() throws IOException {
        Forwarder open = https;
        https = null;
        if (open != null) {
            open.close();
        }
    }

    /** @param newest null closes all new connections */
    void expose(@Nullable ObjectNode newest) {
        service = newest;
    }

    @Override
    public void close() throws IOException {
        try (http;
                grpc) {
            closeHttps();
        }
    }

    /** Returns the target addresses of the ready pods for the given Service port. */
    private List<InetSocketAddress> targets(int port) {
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
