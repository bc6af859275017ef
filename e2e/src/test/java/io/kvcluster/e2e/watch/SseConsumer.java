package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;

/** A program that reads {@code GET /watch}, and assertions on the events that it has received. */
public interface SseConsumer {
    /** Includes the time for a restarted node to start and for the consumer to reconnect. */
    Duration TIMEOUT = Duration.ofSeconds(60 * Settings.slowness());

    /** Returns all events so far. */
    List<SseEvent> events();

    default List<Received> received() {
        return events().stream().flatMap(event -> event.received().stream()).toList();
    }

    default List<String> types() {
        return events().stream().map(SseEvent::type).toList();
    }

    /** Returns the latest token. */
    default String token() {
        return events().stream()
                .map(SseEvent::id)
                .filter(id -> !id.isEmpty())
                .toList()
                .getLast();
    }

    /** Waits until the watch has been established this many times. */
    default void awaitSynced(int times) {
        awaitAsserted(() -> assertThat(events())
                .as("events of %s", this)
                .filteredOn(event -> event.type().equals("synced"))
                .hasSizeGreaterThanOrEqualTo(times));
    }

    default void awaitReceived(Received... expected) {
        awaitAsserted(() -> assertThat(received()).as("events of %s", this).contains(expected));
    }

    /** Waits until a cache built from the events has exactly these entries. */
    default void awaitCache(Map<String, Versioned> expected) {
        awaitAsserted(() -> assertThat(WatchCache.replay(received()))
                .as("cache of %s", this)
                .isEqualTo(expected));
    }

    private static void awaitAsserted(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Cluster.POLL)
                .untilAsserted(assertion);
    }
}
