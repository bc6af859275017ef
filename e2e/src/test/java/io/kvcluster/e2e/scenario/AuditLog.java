package io.kvcluster.e2e.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The requests of one user in an API server's audit log (audit.k8s.io/v1, JSON lines). */
record AuditLog(List<Request> requests) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * @param allowed whether authorization allowed the request; the status code cannot show this, because admission
     *     also returns 403
     */
    record Request(String permission, boolean allowed, String uri) {}

    /** @param uid of the user; its name would also match an earlier installation, which lost its rights when it was removed */
    static AuditLog of(Path file, String uid) {
        try {
            // In this order, a concurrent rotation repeats requests instead of hiding them.
            List<Request> requests = read(file, uid);
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(file.toAbsolutePath().getParent(), rotated(file))) {
                for (Path each : files) {
                    requests.addAll(read(each, uid));
                }
            }
            return new AuditLog(requests);
        } catch (IOException e) {
            throw new UncheckedIOException("audit log " + file, e);
        }
    }

    /** Returns a glob. The API server renames a full {@code NAME.log} to {@code NAME-TIME.log}. */
    private static String rotated(Path file) {
        return file.getFileName().toString().replaceFirst("(\\.[^.]*)?$", "-*$1");
    }

    private static List<Request> read(Path file, String uid) throws IOException {
        List<Request> requests = new ArrayList<>();
        try (Stream<String> lines = Files.lines(file)) {
            for (String line : (Iterable<String>) lines.filter(line -> line.contains(uid))::iterator) {
                JsonNode event = JSON.readTree(line);
                if (event.at("/user/uid").asText().equals(uid)) {
                    requests.add(request(event));
                }
            }
        }
        return requests;
    }

    /** Formats a permission as {@code verb group/resource}. */
    static String permission(String group, String resource, String verb) {
        return verb + " " + (group.isEmpty() ? "core" : group) + "/" + resource;
    }

    Set<String> allowed() {
        Set<String> rights = new TreeSet<>();
        requests.stream().filter(Request::allowed).forEach(request -> rights.add(request.permission()));
        return rights;
    }

    Set<String> refused() {
        Set<String> rights = new TreeSet<>();
        requests.stream()
                .filter(request -> !request.allowed())
                .forEach(request -> rights.add(request.permission() + " at " + request.uri()));
        return rights;
    }

    private static Request request(JsonNode event) {
        JsonNode object = event.path("objectRef");
        String subresource = object.path("subresource").asText();
        String resource = object.path("resource").asText() + (subresource.isEmpty() ? "" : "/" + subresource);
        return new Request(
                permission(
                        object.path("apiGroup").asText(),
                        resource,
                        event.path("verb").asText()),
                event.at("/annotations/authorization.k8s.io~1decision").asText().equals("allow"),
                event.path("requestURI").asText());
    }
}
