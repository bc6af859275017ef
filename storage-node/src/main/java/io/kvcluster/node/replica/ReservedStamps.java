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
 * waits for it only after startup or when the disk stalls.
 */
public final class ReservedStamps implements StampSource {
    private final HlcClock clock;
    private final Actor actor;
    private final RecordStore store;
    private final Loop loop;
    private final NodeTime node;
    private final StampEnding ending;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long ceiling;

    /**
     * @param clock initialized with the store's HLC floor; confined to the loop from now on
     * @param node the HLC time of the whole node
     * @param ending this store's member suffix
     */
    public ReservedStamps(
            HlcClock clock, Actor actor, RecordStore store, Loop loop, NodeTime node, StampEnding ending) {
        this.clock = clock;
        this.actor = actor;
        this.store = store;
        this.loop = loop;
        this.node = node;
        this.ending = ending;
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
        OptionalInt end = ending.now();
        if (end.isEmpty()) {
            return Optional.empty(); // this store just left the ring, so the write will be refused
        }
        observe(floor);
        var stamp = clock.next(end.getAsInt());
        if (stamp.isEmpty()) {
            return Optional.empty();
        }
        node.given(stamp.getAsLong());
        return Optional.of(new Dot(stamp.getAsLong(), actor));
    }

    @Override
    public long now() {
        return Math.max(clock.now(), node.greatest());
    }

    @Override
    public void whenPast(long stamp, Runnable then) {
        node.pass(stamp);
        if (stamp <= ceiling) {
            then.run(); // a restarted store starts above the ceiling
        } else {
            whenReady(stamp, then);
        }
    }

    private void observe(long floor) {
        clock.observe(Math.max(floor, node.passed()));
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
