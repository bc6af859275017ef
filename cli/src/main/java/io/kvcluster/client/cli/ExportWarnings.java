package io.kvcluster.client.cli;

import io.kvcluster.client.bulk.ExportGaps;
import io.kvcluster.client.cli.common.Units;
import java.util.ArrayList;
import java.util.List;

/** Explains the data that may be missing from an export. */
final class ExportWarnings {
    private ExportWarnings() {}

    static String of(ExportGaps gaps) {
        List<String> lines = new ArrayList<>();
        lines.add(gaps.hasUnreadData() ? "the export is incomplete" : "the export may be incomplete");
        if (!gaps.unreachableMembers().isEmpty()) {
            lines.add("Members that could not be read: " + String.join(", ", gaps.unreachableMembers()) + ".");
        }
        if (!gaps.missingPartitions().isEmpty()) {
            lines.add("Partitions that no reachable replica holds: " + ranges(gaps.missingPartitions())
                    + ". Their keys are missing.");
        }
        if (!gaps.partialPartitions().isEmpty()) {
            lines.add("Partitions read from only some of their replicas: " + ranges(gaps.partialPartitions())
                    + ". Writes that these replicas never received or have not applied from their Raft logs are missing,"
                    + " even if they were acknowledged. Deleted keys may reappear.");
        }
        if (!gaps.suspectPartitions().isEmpty()) {
            lines.add("Partitions read from a replica that has lost data or is still being copied: "
                    + ranges(gaps.suspectPartitions())
                    + ". Keys may be missing or outdated, and deleted keys may reappear.");
        }
        if (gaps.unappliedKeys() > 0) {
            lines.add("Keys with a Raft entry that no reachable replica has applied: "
                    + Units.count(gaps.unappliedKeys())
                    + ". The export has their earlier state, although the later write may have been acknowledged.");
        }
        if (gaps.unreadableKeys() > 0) {
            lines.add("Keys whose latest version is damaged on every reachable replica: "
                    + Units.count(gaps.unreadableKeys()) + ". They are missing or outdated.");
        }
        return String.join("\n  ", lines);
    }

    /** Formats ascending numbers as in "0-3, 7". */
    private static String ranges(List<Integer> numbers) {
        List<String> ranges = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < numbers.size(); i++) {
            int number = numbers.get(i);
            if (i + 1 == numbers.size() || numbers.get(i + 1) != number + 1) {
                ranges.add(start == i ? Integer.toString(number) : numbers.get(start) + "-" + number);
                start = i + 1;
            }
        }
        return String.join(", ", ranges);
    }
}
