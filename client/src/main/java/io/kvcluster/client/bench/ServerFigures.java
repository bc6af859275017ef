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
public final class ServerFigures {
    private static final int HTTP_PORT = 8080;

    private final List<Address> pages;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Address, ServerUsage> before = new LinkedHashMap<>();
    private final Map<Address, ServerUsage> after = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private ServerFigures(List<Address> pages) {
        this.pages = pages;
    }

    /** @param servers comma-separated HTTP addresses, "auto" for every node, or null to collect nothing */
    public static ServerFigures of(@Nullable String servers, KvClient client) {
        if (servers == null) {
            return new ServerFigures(List.of());
        }
        return new ServerFigures(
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
        for (Address page : pages) {
            try {
                ServerUsage _ = ServerUsage.of(http, page);
            } catch (IOException e) {
                throw new IOException(
                        "--servers: the metrics of " + page + " cannot be read: " + e
                                + "\nSpecify HTTP addresses that are reachable from this machine: --servers=HOST:PORT,…",
                        e);
            }
        }
    }

    public void measuring(boolean begins) {
        for (Address page : pages) {
            try {
                (begins ? before : after).put(page, ServerUsage.of(http, page));
            } catch (IOException e) {
                problems.add(page + " " + (begins ? "before" : "after") + ": " + e.getMessage());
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
    public List<Used> used() {
        List<Used> used = new ArrayList<>();
        for (Address page : pages) {
            ServerUsage then = before.get(page);
            ServerUsage now = after.get(page);
            if (then != null && now != null && now.cpuSeconds() >= then.cpuSeconds()) {
                used.add(new Used(
                        page.toString(),
                        now.cpuSeconds() - then.cpuSeconds(),
                        then.residentBytes().orElse(0),
                        now.residentBytes().orElse(0)));
            }
        }
        return used;
    }

    public boolean isComplete() {
        return !pages.isEmpty() && used().size() == pages.size();
    }

    public boolean wereAsked() {
        return !pages.isEmpty();
    }

    /** The usage of one node. Memory is in bytes, and 0 if the platform does not report it. */
    public record Used(String node, double cpuSeconds, double residentBefore, double residentAfter) {}
}
