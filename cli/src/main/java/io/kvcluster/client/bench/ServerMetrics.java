package io.kvcluster.client.bench;

import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the servers' CPU time and memory usage before and after a measurement. Not thread-safe. */
public final class ServerMetrics {
    private static final int HTTP_PORT = 8080;

    private final List<Address> endpoints;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Address, ServerUsage> before = new LinkedHashMap<>();
    private final Map<Address, ServerUsage> after = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private ServerMetrics(List<Address> endpoints) {
        this.endpoints = endpoints;
    }

    /** @param servers comma-separated HTTP addresses, "auto" for every node, or null to collect nothing */
    public static ServerMetrics of(@Nullable String servers, KvClient client) {
        if (servers == null) {
            return new ServerMetrics(List.of());
        }
        return new ServerMetrics(
                servers.equals("auto")
                        ? client.addresses().values().stream()
                                .map(address -> new Address(address.host(), HTTP_PORT))
                                .toList()
                        : Arrays.stream(servers.split(",", -1))
                                .map(text -> Address.parse(text, HTTP_PORT))
                                .toList());
    }

    /** Checks that all metrics endpoints are readable, so that a long benchmark fails early. */
    public void check() throws IOException, InterruptedException {
        for (Address endpoint : endpoints) {
            try {
                ServerUsage _ = ServerUsage.of(http, endpoint);
            } catch (IOException e) {
                throw new IOException(
                        "--servers: the metrics of " + endpoint + " cannot be read: " + e.getMessage()
                                + "\nSpecify HTTP addresses that are reachable from this machine: --servers=HOST:PORT,…",
                        e);
            }
        }
    }

    public void measuring(boolean begins) {
        for (Address endpoint : endpoints) {
            try {
                (begins ? before : after).put(endpoint, ServerUsage.of(http, endpoint));
            } catch (IOException e) {
                problems.add(endpoint + " " + (begins ? "before" : "after") + ": " + e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Returns an error message for each failed scrape. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns the usage of each node, omitting nodes with a failed scrape or a CPU counter reset by a restart. */
    public List<NodeUsage> usage() {
        List<NodeUsage> used = new ArrayList<>();
        for (Address endpoint : endpoints) {
            ServerUsage then = before.get(endpoint);
            ServerUsage now = after.get(endpoint);
            if (then != null && now != null && now.cpuSeconds() >= then.cpuSeconds()) {
                used.add(new NodeUsage(
                        endpoint.toString(),
                        now.cpuSeconds() - then.cpuSeconds(),
                        then.residentBytes().orElse(0),
                        now.residentBytes().orElse(0)));
            }
        }
        return used;
    }

    public boolean isComplete() {
        return !endpoints.isEmpty() && usage().size() == endpoints.size();
    }

    public boolean isEnabled() {
        return !endpoints.isEmpty();
    }

    /** The usage of one node. Memory is in bytes, and 0 if the platform does not report it. */
    public record NodeUsage(String node, double cpuSeconds, double residentBefore, double residentAfter) {}
}
