package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.time.Duration;

/**
 * Settings of a container probe.
 *
 * @param http true for an HTTP GET probe, false for a TCP probe
 */
record ProbeSpec(
        boolean http,
        int port,
        String path,
        Duration initialDelay,
        Duration period,
        Duration timeout,
        int failureThreshold,
        int successThreshold) {

    /** @throws ContainerStartException if the probe type is not supported or its named port does not exist */
    static ProbeSpec of(JsonNode probe, JsonNode container) throws ContainerStartException {
        boolean http = probe.has("httpGet");
        if (!http && !probe.has("tcpSocket")) {
            throw new ContainerStartException(
                    "CreateContainerConfigError",
                    "local mode supports only httpGet and tcpSocket probes, got " + probe);
        }
        JsonNode target = probe.path(http ? "httpGet" : "tcpSocket");
        return new ProbeSpec(
                http,
                port(target.path("port"), container),
                Json.text(target, "path").isEmpty() ? "/" : Json.text(target, "path"),
                Duration.ofSeconds(probe.path("initialDelaySeconds").asInt(0)),
                Duration.ofSeconds(Math.max(1, probe.path("periodSeconds").asInt(10))),
                Duration.ofSeconds(Math.max(1, probe.path("timeoutSeconds").asInt(1))),
                Math.max(1, probe.path("failureThreshold").asInt(3)),
                Math.max(1, probe.path("successThreshold").asInt(1)));
    }

    private static int port(JsonNode port, JsonNode container) throws ContainerStartException {
        if (port.isNumber()) {
            return port.asInt();
        }
        for (JsonNode named : container.path("ports")) {
            if (Json.text(named, "name").equals(port.asText())) {
                return named.path("containerPort").asInt();
            }
        }
        throw new ContainerStartException(
                "CreateContainerConfigError", "probe port " + port + " does not match any named port of the container");
    }
}
