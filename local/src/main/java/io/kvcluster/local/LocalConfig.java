package io.kvcluster.local;

import io.kvcluster.local.kubelet.ImageCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Configuration of a local cluster.
 *
 * @param stateDirectory state directory, created if missing
 * @param ports localhost ports; 0 selects a free port
 * @param zones zone names; each zone gets one Kubernetes node
 * @param java the {@code java} executable that runs pods
 * @param images the Java program to run for each container image
 * @param shutdownGrace time that pods have to exit when the cluster is closed
 * @param faultInjection enables {@link LocalCluster#injectFaults}; never use it with data that you need
 */
public record LocalConfig(
        Path stateDirectory,
        Ports ports,
        List<String> zones,
        Path java,
        List<ImageCommand> images,
        OperatorLauncher operator,
        Duration shutdownGrace,
        boolean faultInjection) {
    /** Loopback ports of the API server and of the exposed Service. */
    public record Ports(int api, int http, int grpc, int https, int resp) {
        public static final Ports FREE = new Ports(0, 0, 0, 0, 0);
        public static final Ports DEFAULT = new Ports(16443, 8080, 50051, 8443, 6379);

        public Ports {
            check("api", api);
            check("http", http);
            check("grpc", grpc);
            check("https", https);
            check("resp", resp);
        }

        /** Returns the ports for one of several KvClusters, counted from 0. */
        Ports pair(int index) {
            return new Ports(
                    api,
                    http == 0 ? 0 : http + index,
                    grpc == 0 ? 0 : grpc + 10 * index,
                    https == 0 ? 0 : https + index,
                    resp == 0 ? 0 : resp + index);
        }

        /** @throws IllegalArgumentException if the port is out of range */
        public static void check(String name, int port) {
            if (port < 0 || port > 65535) {
                throw new IllegalArgumentException(
                        name + " port " + port + " is invalid: must be between 0 and 65535 (0 selects a free port)");
            }
        }
    }

    public static final List<String> DEFAULT_ZONES = List.of("zone-a", "zone-b", "zone-c");
    public static final Duration DEFAULT_GRACE = Duration.ofSeconds(15);

    public LocalConfig {
        stateDirectory = stateDirectory.toAbsolutePath().normalize();
        zones = List.copyOf(zones);
        images = List.copyOf(images);
        if (zones.isEmpty()) {
            throw new IllegalArgumentException("zones must not be empty");
        }
    }

    /** Returns the default configuration, which runs pods with the current JVM's {@code java} executable. */
    public static LocalConfig of(Path folder, Ports ports, List<ImageCommand> images, OperatorLauncher operator) {
        return new LocalConfig(
                folder,
                ports,
                DEFAULT_ZONES,
                Path.of(System.getProperty("java.home"), "bin", "java"),
                images,
                operator,
                DEFAULT_GRACE,
                false);
    }
}
