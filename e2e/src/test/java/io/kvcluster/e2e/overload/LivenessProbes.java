package io.kvcluster.e2e.overload;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.kvcluster.e2e.cluster.Cluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;

/** Sends each pod's liveness probe every second. A kubelet probes less often, and does not report every failure as an event. */
final class LivenessProbes {
    static final String CLIENT = "liveness probe";

    /** That of the readiness probe, which is stricter. */
    private static final int TIMEOUT_MILLIS = 2_000;

    private LivenessProbes() {}

    static void start(Cluster cluster, Load load) {
        for (Pod pod : cluster.pods()) {
            Probe probe = pod.getSpec().getContainers().getFirst().getLivenessProbe();
            URI uri = cluster.target()
                    .reach(pod)
                    .http()
                    .resolve(probe.getHttpGet().getPath());
            load.repeat(() -> {
                load.count(CLIENT, send(uri));
                load.pause(Duration.ofSeconds(1));
            });
        }
    }

    /** Uses a new connection, as a kubelet does, and socket timeouts, which a pause of this JVM cannot trigger. */
    private static String send(URI uri) {
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try {
                return connection.getResponseCode() == 200 ? Outcomes.OK : "HTTP " + connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return e.getMessage() + " at " + uri.getHost();
        }
    }
}
