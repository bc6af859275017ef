package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Writes keys once, and deletes half of them later. The other clients overwrite their keys all the time, which would hide a change that
 * the link has missed.
 */
final class RareWrites {
    private static final long MILLIS = 1_000_000;
    private static final int MAX_KEYS = 40;

    private final LinkedCluster writer;
    private final String prefix;
    private final RandomGenerator random;
    private final List<String> keys = new ArrayList<>();

    /** @param prefix the names of the keys start with it */
    RareWrites(LinkedCluster writer, String prefix) {
        this.writer = writer;
        this.prefix = prefix;
        this.random = writer.cluster.newRandom(prefix);
        next();
    }

    List<String> keys() {
        return keys;
    }

    private void next() {
        if (keys.size() == MAX_KEYS) {
            return;
        }
        writer.cluster.world.at(random.nextInt(500) * MILLIS, this::next);
        if (writer.clients.finished()) {
            return;
        }
        String key = prefix + keys.size();
        keys.add(key);
        writer.clients.once(key, Action.put("only"), new byte[0], put -> {
            if (put.outcome instanceof Outcome.Applied applied
                    && KeyKind.of(key) != KeyKind.SET
                    && random.nextBoolean()) {
                writer.cluster.world.at(random.nextInt(4_000) * MILLIS, () -> delete(key, applied.contextToken()));
            }
        });
    }

    private void delete(String key, byte[] context) {
        if (!writer.clients.finished()) {
            writer.clients.once(
                    key, Action.delete(), KeyKind.of(key) == KeyKind.SIBLINGS ? context : new byte[0], _ -> {});
        }
    }
}
