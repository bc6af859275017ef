package io.kvcluster.node.backup;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads some live keys of each partition from the cluster, and checks that a plan contains them. It takes only versions at or below the
 * floor of the recovery point, because a later one need not be in the plan. Sampling runs on the feeds' loop.
 */
final class KeySample implements RecordFeed.Listener {
    private static final int KEYS = 10_000;
    /** Enough of a key to find it. */
    private static final int NAME_CHARS = 80;

    private record Expected(String name, long hlc) {}

    private final BackupServices services;
    private final Ring ring;
    private final Iterator<RestorePlan.Part> parts;
    private final int keysPerPartition;
    private final Consumer<Boolean> done;

    /** By the key's hash, so that long keys take no more memory. */
    private final Map<Long, Expected> missing = new LinkedHashMap<>();

    /** The highest timestamp of each live key that was read. The recovery point is older, so it cannot have a higher one. */
    private final Map<Long, Expected> live = new HashMap<>();

    private @Nullable String superseded;
    private int size;
    private @Nullable RecordFeed feed;
    private long floor;
    private int seen;

    /** @param done receives false if a partition could not be read */
    KeySample(BackupServices services, Ring ring, RestorePlan plan, Consumer<Boolean> done) {
        this.services = services;
        this.ring = ring;
        this.parts = plan.parts().iterator();
        this.keysPerPartition = Math.ceilDiv(KEYS, plan.parts().size());
        this.done = done;
    }

    void start() {
        nextPartition();
    }

    private void nextPartition() {
        if (feed != null) {
            feed.close();
        }
        if (parts.hasNext()) {
            RecoveryPoint point = parts.next().point();
            floor = point.floor();
            seen = 0;
            feed = services.feeds().open(ring, point.partition(), "", this);
        } else {
            size = missing.size();
            done.accept(true);
        }
    }

    @Override
    public boolean isReady() {
        return seen < keysPerPartition;
    }

    @Override
    public void onRecord(Key key, KeyRecord record) {
        Sibling newest = record.siblings().getFirst();
        if (seen < keysPerPartition && newest.isLive(services.millis())) {
            String name = Ascii.truncate(key.toString(), NAME_CHARS, "...");
            live.put(hash(key), new Expected(name, record.greatestHlc()));
            if (newest.dot().hlc() <= floor) {
                missing.put(hash(key), new Expected(name, newest.dot().hlc()));
            }
        }
        if (++seen == keysPerPartition) {
            nextPartition();
        }
    }

    @Override
    public void onRoundCompleted() {
        nextPartition();
    }

    @Override
    public void onFailure(boolean historyLost) {
        done.accept(false);
    }

    int size() {
        return size;
    }

    /** Call for each record of the plan, after sampling has finished. */
    void onArchived(Key key, KeyRecord record) {
        long hash = hash(key);
        Expected current = live.get(hash);
        if (current != null
                && record.siblings().stream().anyMatch(sibling -> sibling.dot().hlc() > current.hlc())) {
            superseded = current.name();
        }
        missing.computeIfPresent(hash, (_, expected) -> record.greatestHlc() >= expected.hlc() ? null : expected);
    }

    /** Returns a sampled key that the plan lacks, or replaces by a write that the cluster has lost. */
    Optional<String> firstMissing() {
        return missing.values().stream().findFirst().map(Expected::name).or(() -> Optional.ofNullable(superseded));
    }

    private static long hash(Key key) {
        return Hashing.farmHashFingerprint64().hashBytes(key.bytes()).asLong();
    }
}
