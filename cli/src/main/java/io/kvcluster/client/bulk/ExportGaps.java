package io.kvcluster.client.bulk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data that may be missing from an export at level local. The lists are sorted and have no duplicates.
 *
 * @param missingPartitions partitions without a reachable replica
 * @param partialPartitions partitions read from some, but not all, of their replicas
 * @param suspectPartitions partitions read from a replica that has lost data or is still being copied
 * @param unreachableMembers the names of the members that could not be read
 * @param unreadableKeys keys whose latest version is damaged on every reachable replica
 * @param unappliedKeys keys with a later version in a Raft log that no reachable replica has applied
 */
public record ExportGaps(
        List<Integer> missingPartitions,
        List<Integer> partialPartitions,
        List<Integer> suspectPartitions,
        List<String> unreachableMembers,
        long unreadableKeys,
        long unappliedKeys) {
    public static final ExportGaps NONE = new ExportGaps(List.of(), List.of(), List.of(), List.of(), 0, 0);

    public ExportGaps {
        missingPartitions = missingPartitions.stream().distinct().sorted().toList();
        partialPartitions = partialPartitions.stream().distinct().sorted().toList();
        suspectPartitions = suspectPartitions.stream().distinct().sorted().toList();
        unreachableMembers = unreachableMembers.stream().distinct().sorted().toList();
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /** Whether some partition or key could not be read from any replica. */
    public boolean hasUnreadData() {
        return !missingPartitions.isEmpty() || unreadableKeys > 0;
    }

    ExportGaps plus(ExportGaps other) {
        return new ExportGaps(
                both(missingPartitions, other.missingPartitions),
                both(partialPartitions, other.partialPartitions),
                both(suspectPartitions, other.suspectPartitions),
                both(unreachableMembers, other.unreachableMembers),
                unreadableKeys + other.unreadableKeys,
                unappliedKeys + other.unappliedKeys);
    }

    private static <T> List<T> both(Collection<T> one, Collection<T> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    /** Adds one field for each component. */
    public void writeTo(ObjectNode json) {
        missingPartitions.forEach(json.putArray("missingPartitions")::add);
        partialPartitions.forEach(json.putArray("partialPartitions")::add);
        suspectPartitions.forEach(json.putArray("suspectPartitions")::add);
        unreachableMembers.forEach(json.putArray("unreachableMembers")::add);
        json.put("unreadableKeys", unreadableKeys).put("unappliedKeys", unappliedKeys);
    }

    /** Absent fields count as empty. */
    static ExportGaps read(JsonNode json) {
        return new ExportGaps(
                numbers(json.path("missingPartitions")),
                numbers(json.path("partialPartitions")),
                numbers(json.path("suspectPartitions")),
                json.path("unreachableMembers")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList(),
                json.path("unreadableKeys").asLong(),
                json.path("unappliedKeys").asLong());
    }

    private static List<Integer> numbers(JsonNode array) {
        return array.valueStream().map(JsonNode::asInt).toList();
    }
}
