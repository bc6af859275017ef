package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Compares a restore with the clients' writes by true time: if it has a write, it must have every write that was
 * acknowledged before that one began, or a later state of its key.
 */
final class CutCheck {
    /** An acknowledged write at quorum or above, with the simulation's time. */
    record Write(String key, long version, long invoked, long completed) {}

    private CutCheck() {}

    /** @param collectable the keys with a delete or an expiry, which may have no record at all */
    static Optional<String> violation(
            Archive archive, Collection<RecoveryPoint> points, List<Write> writes, Set<String> collectable) {
        Map<String, Sibling> restored = restore(archive, points);
        long endMillis =
                points.stream().mapToLong(RecoveryPoint::endMillis).max().orElseThrow();
        boolean exact = points.stream().allMatch(RecoveryPoint::exact);
        // An exact cut also has the writes that a later one before its time has replaced.
        Optional<Write> last = writes.stream()
                .filter(write -> exact
                        ? Hlc.millis(write.version()) <= endMillis
                        : restored.containsKey(write.key())
                                && restored.get(write.key()).dot().hlc() == write.version())
                .max(Comparator.comparingLong(Write::invoked));
        return last.flatMap(later -> writes.stream()
                .filter(write -> write.completed() < later.invoked())
                .filter(write -> restored.containsKey(write.key())
                        ? restored.get(write.key()).dot().hlc() < write.version()
                        : !collectable.contains(write.key()) || Hlc.millis(write.version()) > endMillis)
                .findFirst()
                .map(missing -> "the restore to " + endMillis + " has " + describe(later) + ", but lacks "
                        + describe(missing)));
    }

    private static String describe(Write write) {
        return write.key() + " at " + Hlc.text(write.version()) + " (" + write.invoked() / 1_000 + " to "
                + write.completed() / 1_000 + " us)";
    }

    /** The newest version of each key. */
    static Map<String, Sibling> restore(Archive archive, Collection<RecoveryPoint> points) {
        Map<String, Sibling> newest = new HashMap<>();
        try {
            for (RecoveryPoint point : points) {
                BackupScript.read(
                        archive,
                        point,
                        (key, record) -> newest.merge(
                                key.toString(),
                                record.siblings().getFirst(),
                                BinaryOperator.maxBy(Comparator.comparing(Sibling::dot))));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return newest;
    }
}
