package io.kvcluster.client.bulk;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.kvcluster.client.records.Entry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The contents of the files written by {@link AckLog}.
 *
 * @param keys the expected values, in the order of each key's last acknowledgement
 */
public record AckFile(Map<ByteString, Expected> keys) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /**
     * The tolerated clock skew between this machine and a node. A key that disappears this close to its expiry is not
     * reported as lost.
     */
    private static final long MAX_CLOCK_SKEW_MILLIS = 5000;

    public static final AckFile NONE = new AckFile(Map.of());

    /**
     * The values that a key may have.
     *
     * @param sha256 the hex SHA-256 of the last acknowledged value
     * @param ttlMillis the TTL of that value, or 0 for none
     * @param expires the latest expiry time in epoch milliseconds, or 0 for never
     * @param unknownHashes the hashes of writes with an unknown outcome, which may have been applied later
     */
    public record Expected(long version, String sha256, long ttlMillis, long expires, Set<String> unknownHashes) {
        public Expected {
            unknownHashes = Set.copyOf(unknownHashes);
        }

        /** Returns whether the entry has the last acknowledged value and the same TTL or expiry. */
        boolean matches(Entry entry) {
            boolean sameExpiry = ttlMillis > 0
                    || expires == entry.expiresAt().map(Instant::toEpochMilli).orElse(0L);
            return sameExpiry && ttlMillis == entry.ttl().toMillis() && sha256.equals(Sha256.of(entry.value()));
        }

        /** @param now the current time in epoch milliseconds */
        boolean mayHaveExpired(long now) {
            return expires > 0 && now >= expires - MAX_CLOCK_SKEW_MILLIS;
        }

        boolean allows(String hash) {
            return sha256.equals(hash) || unknownHashes.contains(hash);
        }
    }

    /** @throws IOException if a file cannot be read or has a malformed line */
    public static AckFile read(Path file) throws IOException {
        Map<ByteString, Set<String>> possible = new LinkedHashMap<>();
        Path unknown = AckLog.unknownOf(file);
        if (Files.exists(unknown)) {
            for (JsonNode json : lines(unknown)) {
                possible.computeIfAbsent(KeyText.read(json), _ -> new HashSet<>())
                        .add(hash(json));
            }
        }
        Map<ByteString, Expected> keys = new LinkedHashMap<>();
        for (JsonNode json : lines(file)) {
            ByteString key = KeyText.read(json);
            keys.remove(key);
            keys.put(
                    key,
                    new Expected(
                            json.path("version").asLong(),
                            hash(json),
                            json.path("ttlMillis").asLong(),
                            json.path("expires").asLong(),
                            possible.getOrDefault(key, Set.of())));
        }
        return new AckFile(keys);
    }

    /** Truncates a partial last line left by a killed import. That record does not count as acknowledged. */
    static void truncatePartialLine(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] != '\n') {
            end--;
        }
        if (end < bytes.length) {
            Files.write(file, Arrays.copyOf(bytes, end));
        }
    }

    private static List<JsonNode> lines(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.UTF_8);
        List<String> lines = text.lines().toList();
        List<JsonNode> parsed = new java.util.ArrayList<>(lines.size());
        for (int i = 0; i < lines.size(); i++) {
            boolean torn = i == lines.size() - 1 && !text.endsWith("\n");
            try {
                JsonNode json = JSON.readTree(lines.get(i));
                KeyText.read(json);
                hash(json);
                parsed.add(json);
            } catch (JsonProcessingException | IllegalArgumentException e) {
                if (!torn) {
                    String cause = e instanceof JsonProcessingException ? "invalid JSON" : e.getMessage();
                    throw new IOException(
                            file + " line " + (i + 1) + " is not a kv import acknowledgement: " + cause, e);
                }
            }
        }
        return parsed;
    }

    private static String hash(JsonNode json) {
        String hash = json.path("sha256").asText("");
        if (!hash.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("field \"sha256\" must be 64 hex digits");
        }
        return hash;
    }
}
