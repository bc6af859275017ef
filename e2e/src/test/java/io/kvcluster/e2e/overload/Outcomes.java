package io.kvcluster.e2e.overload;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.WriteOutcome;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts operations by client and outcome. Thread-safe. */
final class Outcomes {
    static final String OK = "OK";
    static final String WRONG_VALUE = "WRONG_VALUE";
    static final String NOT_FOUND = "NOT_FOUND";

    private final Map<String, Map<String, Long>> counts = new TreeMap<>();

    /** @param expected the value that a read must find */
    static String of(Outcome outcome, ByteString expected) {
        return switch (outcome) {
            case GetOutcome.Found found -> ofValue(found.value(), expected);
            case GetOutcome.NotFound _ -> NOT_FOUND;
            case GetOutcome.Failed failed -> failed.reason();
            case WriteOutcome.Applied _ -> OK;
            case WriteOutcome.NotApplied refused -> refused.reason();
            case WriteOutcome.Unknown unknown -> unknown.reason();
        };
    }

    static String ofValue(ByteString found, ByteString expected) {
        return found.asReadOnlyByteBuffer().equals(expected.asReadOnlyByteBuffer()) ? OK : WRONG_VALUE;
    }

    synchronized void add(String client, String outcome) {
        counts.computeIfAbsent(client, _ -> new TreeMap<>()).merge(outcome, 1L, Long::sum);
    }

    synchronized Map<String, Long> byOutcome(String client) {
        return new TreeMap<>(counts.getOrDefault(client, Map.of()));
    }

    long successes(String client) {
        return byOutcome(client).getOrDefault(OK, 0L);
    }

    /** Returns 0 for a client without operations. */
    double successPercent(String client) {
        long all =
                byOutcome(client).values().stream().mapToLong(Long::longValue).sum();
        return 100.0 * successes(client) / Math.max(1, all);
    }

    synchronized boolean hasWrongReads() {
        return counts.values().stream().anyMatch(each -> each.containsKey(WRONG_VALUE) || each.containsKey(NOT_FOUND));
    }

    synchronized String table() {
        StringBuilder table = new StringBuilder("| client | succeeded | outcomes |\n|---|---|---|\n");
        counts.forEach((client, outcomes) -> table.append(
                String.format(Locale.ROOT, "| %s | %.2f%% | %s |\n", client, successPercent(client), outcomes)));
        return table.toString();
    }
}
