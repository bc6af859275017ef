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
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pair of localhost ports that forward to the ready pods of a Service. The Service is cached and readiness comes
 * from the kubelet, so forwarding continues while the API server is down. Further ports serve HTTPS and Redis clients on demand.
 */
final class ExposedService implements AutoCloseable {
    private static final int HTTP = 8080;
    private static final int GRPC = 50051;
    private static final int HTTPS = 8443;
    private static final int REDIS = 6379;

    private final Kubelet kubelet;
    private final Forwarder http;
    private final Forwarder grpc;
    final OnDemand https;
    final OnDemand resp;
    private volatile @Nullable ObjectNode service;

    /** @throws LocalException if a port is in use; neither is left open */
    ExposedService(Kubelet kubelet, LocalConfig.Ports ports) throws IOException {
        this.kubelet = kubelet;
        this.https = new OnDemand("HTTPS", "--https-port", ports.https(), HTTPS);
        this.resp = new OnDemand("Redis", "--resp-port", ports.resp(), REDIS);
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

    /** A port that is open only while the cluster serves it. */
    final class OnDemand implements AutoCloseable {
        private final String purpose;
        private final String option;
        private final int preferredPort;
        private final int servicePort;
        private volatile @Nullable Forwarder forwarder;

        private OnDemand(String purpose, String option, int preferredPort, int servicePort) {
            this.purpose = purpose;
            this.option = option;
            this.preferredPort = preferredPort;
            this.servicePort = servicePort;
        }

        /** Returns 0 if it is closed. */
        int port() {
            Forwarder open = forwarder;
            return open == null ? 0 : open.port();
        }

        /** Opens the port, or a free port if it is in use: that must not stop a running cluster. */
        void open(Consumer<String> report) {
            try {
                forwarder = forwarder(purpose, option, preferredPort, servicePort);
            } catch (LocalException e) {
                report.accept("Using a free port instead, because localhost:" + preferredPort + " is another server: "
                        + e.getMessage());
                forwarder = forwarder(purpose, option, 0, servicePort);
            }
        }

        @Override
        public void close() {
            Forwarder open = forwarder;
            forwarder = null;
            try {
                if (open != null) {
                    open.close();
                }
            } catch (IOException e) {
                throw new LocalException("cannot close the " + purpose + " port: " + e, e);
            }
        }
    }

    /** @param newest null closes all new connections */
    void expose(@Nullable ObjectNode newest) {
        service = newest;
    }

    @Override
    public void close() throws IOException {
        try (http;
                grpc;
                https) {
            resp.close();
        }
    }

    /**
     * Returns the target addresses of the ready pods for the given Service port. Unlike Kubernetes, it falls back to the
     * pods that warm up, so that a new cluster is usable sooner.
     */
    private List<InetSocketAddress> targets(int port) {
        ObjectNode exposed = service;
        if (exposed == null) {
            return List.of();
        }
        LabelSelector selector = LabelSelector.ofLabels(Json.at(exposed, "spec", "selector"));
        List<RunningPod> pods = kubelet.pods().stream()
                .filter(pod -> pod.namespace().equals(Json.text(exposed, "metadata", "namespace")))
                .filter(pod -> selector.test(pod.pod()))
                .toList();
        return pods.stream()
                .filter(pods.stream().anyMatch(RunningPod::ready) ? RunningPod::ready : RunningPod::warmingUp)
                .map(pod -> new InetSocketAddress(pod.address(), targetPort(exposed, port, pod.pod())))
                .toList();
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
