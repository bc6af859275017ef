package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads each key again when its value expires. If there is no memory for a timer, a later scan finds the key instead. */
final class ExpiryTimers {
    private static final int TIMER_OVERHEAD_BYTES = 176;

    /** Limits the reads that wait for a slow consumer. */
    private static final int MAX_DUE = 256;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Timer(long expiryMillis, Key key) {}

    private static final Comparator<Timer> ORDER =
            Comparator.comparingLong(Timer::expiryMillis).thenComparing(Timer::key);

    private final Feed feed;
    private final FeedServices services;
    private final Map<Key, Timer> byKey = new HashMap<>();
    private final TreeSet<Timer> waiting = new TreeSet<>(ORDER);

    /** Timers that have fired, until a result without that expiry is delivered. */
    private final TreeSet<Timer> due = new TreeSet<>(ORDER);

    private Loop.@Nullable Timer alarm;
    private long alarmMillis = Long.MAX_VALUE;
    private long reservedBytes;

    ExpiryTimers(Feed feed) {
        this.feed = feed;
        this.services = feed.host().services();
    }

    /** The earliest expiry that has a timer; {@code Long.MAX_VALUE} for none. */
    long earliestMillis() {
        return Math.min(
                waiting.isEmpty() ? Long.MAX_VALUE : waiting.getFirst().expiryMillis(),
                due.isEmpty() ? Long.MAX_VALUE : due.getFirst().expiryMillis());
    }

    /** A replica holds a version with this expiry. It may be outdated, so an earlier timer is kept. */
    void onScanned(Key key, long expiryMillis) {
        Timer timer = byKey.get(key);
        if (timer == null || expiryMillis < timer.expiryMillis()) {
            onDelivered(key, expiryMillis);
        }
    }

    /** @param expiryMillis the next expiry in the delivered state; 0 for none */
    void onDelivered(Key key, long expiryMillis) {
        Timer timer = byKey.isEmpty() ? null : byKey.get(key);
        if (timer == null ? expiryMillis == 0 : timer.expiryMillis() == expiryMillis) {
            return;
        }
        if (timer != null) {
            remove(timer);
        }
        if (expiryMillis != 0) {
            add(new Timer(expiryMillis, key));
        }
        setAlarm();
    }

    private void remove(Timer timer) {
        byKey.remove(timer.key());
        waiting.remove(timer);
        due.remove(timer);
        services.memory().timers().release(bytesOf(timer));
        reservedBytes -= bytesOf(timer);
    }

    private void add(Timer timer) {
        if (services.memory().timers().tryReserve(bytesOf(timer))) {
            reservedBytes += bytesOf(timer);
            byKey.put(timer.key(), timer);
            waiting.add(timer);
        } else {
            feed.partitionOf(timer.key()).requireExpiryScanFrom(timer.expiryMillis());
            feed.scans().onGap();
        }
    }

    private static long bytesOf(Timer timer) {
        return (long) TIMER_OVERHEAD_BYTES + timer.key().bytes().length;
    }

    /** Also call periodically, because the cluster time can jump. */
    void setAlarm() {
        if (waiting.isEmpty() || due.size() >= MAX_DUE) {
            return;
        }
        long next = waiting.getFirst().expiryMillis();
        long delayNanos = TimeUnit.MILLISECONDS.toNanos(
                Math.max(0, next - services.hlcMillis().getAsLong()));
        if (next < alarmMillis && delayNanos <= services.settings().tickNanos()) {
            cancelAlarm();
            alarmMillis = next;
            alarm = feed.host().loop().schedule(delayNanos, this::fire);
        }
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel();
        }
        alarm = null;
        alarmMillis = Long.MAX_VALUE;
    }

    private void fire() {
        cancelAlarm();
        long now = services.hlcMillis().getAsLong();
        while (!feed.isClosed()
                && !waiting.isEmpty()
                && waiting.getFirst().expiryMillis() <= now
                && due.size() < MAX_DUE) {
            Timer timer = waiting.removeFirst();
            due.add(timer);
            read(timer, OptionalLong.empty());
        }
        setAlarm();
    }

    /** Repeats the read while it fails, or while its coordinator's clock has not reached the expiry. */
    private void read(Timer timer, OptionalLong failingSinceNanos) {
        if (feed.isClosed() || !due.contains(timer)) {
            return;
        }
        long now = services.nanos();
        if (now - failingSinceNanos.orElse(now)
                > services.settings().stallAfter().toNanos()) {
            feed.fail(FeedConsumer.Failure.STALLED);
            return;
        }
        ReportBatch batch = new ReportBatch(feed.partitionOf(timer.key()).number(), null, false, delivered -> {
            if (due.contains(timer)) {
                OptionalLong since =
                        delivered ? OptionalLong.empty() : OptionalLong.of(failingSinceNanos.orElse(services.nanos()));
                feed.host().loop().schedule(RETRY_NANOS, () -> read(timer, since));
            } else {
                feed.consumer().onCursorAdvanced();
            }
        });
        if (feed.host().hasRoomForReports()) {
            feed.reads().addExpired(batch, timer.key());
        } else {
            batch.fail();
        }
        batch.seal();
        feed.reads().startReads();
    }

    void close() {
        cancelAlarm();
        services.memory().timers().release(reservedBytes);
        reservedBytes = 0;
        byKey.clear();
        waiting.clear();
        due.clear();
    }
}
