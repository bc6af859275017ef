package io.kvcluster.node.backup;

import com.google.common.hash.Hashing;
import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A recovery point and its base snapshot for each partition. Because objects never change, this fixes the records of a restore.
 *
 * @param conflictResolution the source's policy, under which the records must be merged
 */
public record RestorePlan(String clusterId, String conflictResolution, String resolver, List<Part> parts) {
    /** @param bytes the compressed size of the partition's records */
    public record Part(RecoveryPoint point, String snapshot, long bytes) {}

    /**
     * Builds the plan, and checks the headers of all objects that it needs. Blocks.
     *
     * @throws DamagedArchiveException if one is missing or corrupt
     */
    public static RestorePlan of(Archive archive, String clusterId, Collection<RecoveryPoint> points)
            throws IOException {
        ClusterArchive cluster = new ClusterArchive(archive, clusterId);
        List<Part> parts = new ArrayList<>();
        for (RecoveryPoint point : points) {
            String latest = cluster.log(point.logObject())
                    .chunk(point.logObject(), point.partition())
                    .snapshot();
            parts.add(new Part(point, point.baseSnapshot(cluster, latest), 0));
        }
        Map<Integer, Long> bytes = new TreeMap<>();
        PlanWalk.headers(archive, parts).finish(new PlanWalk.Visitor() {
            @Override
            public void onSection(int partition, int sectionBytes) {
                bytes.merge(partition, (long) sectionBytes, Long::sum);
            }
        });
        parts.replaceAll(part -> new Part(
                part.point(), part.snapshot(), bytes.getOrDefault(part.point().partition(), 0L)));
        RecoveryPoint newest = Collections.max(points, Comparator.comparingLong(RecoveryPoint::endMillis));
        Chunk.Header source = cluster.log(newest.logObject());
        return new RestorePlan(clusterId, source.conflictResolution(), source.resolver(), List.copyOf(parts));
    }

    /** The plan contains every write that was acknowledged at quorum or above before this time. */
    public long completeUntilMillis() {
        return parts.stream()
                .mapToLong(part -> part.point().completeUntilMillis())
                .min()
                .orElseThrow();
    }

    /** Whether the plan is the state of all keys at the time of its points. */
    public boolean isExact() {
        return parts.stream().allMatch(part -> part.point().exact());
    }

    RecoveryPoint newestPoint() {
        return parts.stream()
                .map(Part::point)
                .max(Comparator.comparingLong(RecoveryPoint::endMillis))
                .orElseThrow();
    }

    long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    /** Returns the form in which the operator stores the plan. */
    String encode() throws IOException {
        return Base64.getEncoder().encodeToString(new ObjectFormat.Writer().finish(this));
    }

    public static RestorePlan decode(String text) throws IOException {
        return ObjectFormat.parse("of the restore plan", Base64.getDecoder().decode(text), RestorePlan.class);
    }

    static String sha256(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }
}
