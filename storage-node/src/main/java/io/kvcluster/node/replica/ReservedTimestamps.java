package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.HlcClock;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Issues one loop's timestamps below a durably reserved ceiling. The reservation is renewed in advance, so a write
 * waits for it only after startup or idle time, or when the disk stalls.
 */
public final class ReservedTimestamps implements TimestampSource {
    private final HlcClock clock;
    private final Actor actor;
    private final RecordStore store;
    private final Loop loop;
    private final NodeTime node;
    private final TimestampSuffix suffix;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long ceiling;

    /**
     * @param clock initialized with the store's HLC floor; confined to the loop from now on
     * @param node the HLC time of the whole node
     * @param suffix this store's member suffix
     */
    public ReservedTimestamps(
            HlcClock clock, Actor actor, RecordStore store, Loop loop, NodeTime node, TimestampSuffix suffix) {
        this.clock = clock;
        this.actor = actor;
        this.store = store;
        this.loop = loop;
        this.node = node;
        this.suffix = suffix;
        this.ceiling = clock.last();
    }

    @Override
    public void whenReady(long floor, Runnable then) {
        observe(floor);
        if (waiting.isEmpty() && clock.isReady()) {
            then.run();
        } else {
            waiting.add(then);
        }
    }

    @Override
    public Optional<Dot> next(long floor) {
        OptionalInt end = suffix.current();
        if (end.isEmpty()) {
            return Optional.empty(); // this store just left the ring, so the write will be refused
        }
        observe(floor);
        var timestamp = clock.next(end.getAsInt());
        if (timestamp.isEmpty()) {
            return Optional.empty();
        }
        node.recordIssued(timestamp.getAsLong());
        return Optional.of(new Dot(timestamp.getAsLong(), actor));
    }

    @Override
    public long now() {
        return Math.max(clock.now(), node.greatest());
    }

    @Override
    public void whenPast(long timestamp, Runnable then) {
        node.advancePast(timestamp);
        if (timestamp <= ceiling) {
            then.run(); // a restarted store starts above the ceiling
        } else {
            whenReady(timestamp, then);
        }
    }

    private void observe(long floor) {
        clock.observe(Math.max(floor, node.lowerBound()));

        var wanted = clock.reservationWanted();
        if (wanted.isPresent()) {
            long upTo = wanted.getAsLong();
            store.reserveHlc(upTo, loop, () -> reserved(upTo));
        }
    }

    private void reserved(long upTo) {
        clock.reserved(upTo);
        ceiling = Math.max(ceiling, upTo);
        while (!waiting.isEmpty() && clock.isReady()) {
            waiting.poll().run();
        }
        if (!waiting.isEmpty()) {
            observe(0);
        }
    }
}
