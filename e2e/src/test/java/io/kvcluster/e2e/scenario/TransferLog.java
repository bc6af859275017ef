package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The partition transfers recorded in a node's log.
 *
 * @param completed for each partition, the line that reports its transfer as complete and durable
 * @param firstServed for each partition, the line that reports the first read or version query served from it
 */
record TransferLog(Map<Integer, Integer> completed, Map<Integer, Integer> firstServed) {
    private static final Pattern COMPLETE =
            Pattern.compile("Partition (\\d+): the copy of epoch (\\d+) is complete and durable, exchanged with");
    private static final Pattern ANSWER =
            Pattern.compile("Partition (\\d+): first answer from the copy of epoch (\\d+)");

    static TransferLog of(Cluster cluster, String pod) {
        String log = cluster.target()
                .client()
                .pods()
                .inNamespace(cluster.target().namespace())
                .withName(pod)
                .inContainer(Cluster.CONTAINER)
                .getLog();
        Map<Integer, Integer> completed = new TreeMap<>();
        Map<Integer, Integer> answered = new TreeMap<>();
        List<String> lines = log.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            note(COMPLETE, lines.get(i), i, completed);
            note(ANSWER, lines.get(i), i, answered);
        }
        return new TransferLog(completed, answered);
    }

    private static void note(Pattern pattern, String line, int number, Map<Integer, Integer> notes) {
        Matcher matcher = pattern.matcher(line);
        if (matcher.find()) {
            notes.putIfAbsent(Integer.parseInt(matcher.group(1)), number);
        }
    }

    /**
     * Asserts that all transfers completed, that some partitions served reads, and that none served before its transfer
     * completed.
     */
    void assertCompleteBeforeServing(int partitions) {
        assertThat(completed).hasSize(partitions);
        assertThat(firstServed).isNotEmpty();
        List<Integer> early = new ArrayList<>();
        firstServed.forEach((partition, line) -> {
            if (completed.getOrDefault(partition, Integer.MAX_VALUE) > line) {
                early.add(partition);
            }
        });
        assertThat(early)
                .as("partitions that served reads before their transfer completed")
                .isEmpty();
    }
}
