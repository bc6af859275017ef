package io.kvcluster.client.bench;

import io.kvcluster.client.Address;
import io.kvcluster.client.NetworkErrors;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The CPU time and memory usage of a node, from one scrape of its metrics.
 *
 * @param cpuSeconds CPU time since the process started
 * @param residentBytes empty if the platform does not report it
 */
public record ServerUsage(double cpuSeconds, OptionalDouble residentBytes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** @throws IOException if the request fails or the CPU metric is missing */
    public static ServerUsage of(HttpClient http, Address node) throws IOException, InterruptedException {
        URI page = URI.create("http://" + node + "/metrics");
        HttpResponse<String> response;
        try {
            response = http.send(
                    HttpRequest.newBuilder(page)
                            .timeout(TIMEOUT)
                            .header("Accept", "text/plain")
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IOException(NetworkErrors.describe(e), e);
        }
        if (response.statusCode() != 200) {
            throw new IOException(page + " returned HTTP " + response.statusCode());
        }
        return parse(response.body()).orElseThrow(() -> new IOException(page + " has no process_cpu_seconds_total"));
    }

    static Optional<ServerUsage> parse(String page) {
        OptionalDouble cpu = sample(page, "process_cpu_seconds_total");
        return cpu.isEmpty()
                ? Optional.empty()
                : Optional.of(new ServerUsage(cpu.getAsDouble(), sample(page, "process_resident_memory_bytes")));
    }

    private static OptionalDouble sample(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .map(line -> line.substring(line.startsWith(name + "{") ? line.indexOf('}') + 1 : name.length())
                        .strip())
                .mapToDouble(rest -> Double.parseDouble(rest.split(" ", 2)[0]))
                .findFirst();
    }
}
