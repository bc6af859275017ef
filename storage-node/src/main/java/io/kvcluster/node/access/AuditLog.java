package io.kvcluster.node.access;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableMap;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Loop;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes rejections and admin calls to the logger {@code audit}, without keys or values. An event is logged at once, and
 * its repeats are summed over ten seconds. Thread-safe; it writes on its loop.
 */
public final class AuditLog {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Limits memory and log volume per interval. Rejections cannot use the share of admin calls. */
    static final int MAX_DISTINCT_REJECTIONS = 256;

    private static final int MAX_DISTINCT_EVENTS = 2 * MAX_DISTINCT_REJECTIONS;
    private static final int MAX_TEXT_LENGTH = 400;
    private static final Logger LOG = LoggerFactory.getLogger("audit");
    private static final CharMatcher UNSAFE =
            CharMatcher.inRange(' ', '~').negate().or(CharMatcher.anyOf("\"\\"));

    /** Counts rejections. Called on any thread. */
    public interface Listener {
        void onRejection(Reason reason, boolean enforced);
    }

    /** @param reason null for an admin call that was allowed */
    private record Event(
            @Nullable Reason reason,
            boolean enforced,
            String identity,
            String address,
            String permission,
            String operation) {}

    private final Loop loop;
    private final Listener listener;
    private final AtomicReference<ImmutableMap<Event, LongAdder>> repeats = new AtomicReference<>(ImmutableMap.of());
    private final LongAdder omitted = new LongAdder();

    private AuditLog(Loop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    public static AuditLog start(Loop loop, Listener listener) {
        AuditLog log = new AuditLog(loop, listener);
        loop.post(() -> loop.schedule(INTERVAL.toNanos(), log::endInterval));
        return log;
    }

    /** @param enforced false if the request was served nevertheless */
    public void rejected(
            Reason reason, boolean enforced, String identity, String address, String permission, String operation) {
        listener.onRejection(reason, enforced);
        record(new Event(reason, enforced, identity, address, permission, operation), MAX_DISTINCT_REJECTIONS);
    }

    public void adminCall(String identity, String address, String operation) {
        adminCall(identity, address, Need.ADMIN, operation);
    }

    void adminCall(String identity, String address, Need need, String operation) {
        record(new Event(null, true, identity, address, need.permission, operation), MAX_DISTINCT_EVENTS);
    }

    private void record(Event event, int maxDistinct) {
        while (true) {
            ImmutableMap<Event, LongAdder> seen = Objects.requireNonNull(repeats.get());
            LongAdder count = seen.get(event);
            if (count != null || seen.size() >= maxDistinct) {
                (count == null ? omitted : count).increment();
                return;
            }
            if (repeats.compareAndSet(
                    seen,
                    ImmutableMap.<Event, LongAdder>builder()
                            .putAll(seen)
                            .put(event, new LongAdder())
                            .buildOrThrow())) {
                loop.post(() -> write(event, 1));
                return;
            }
        }
    }

    private void endInterval() {
        loop.schedule(INTERVAL.toNanos(), this::endInterval);
        Objects.requireNonNull(repeats.getAndSet(ImmutableMap.of()))
                .forEach((event, count) -> write(event, count.sum()));
        long count = omitted.sumThenReset();
        if (count > 0) {
            LOG.warn("event=omitted count={}", count);
        }
    }

    private static void write(Event event, long count) {
        if (count == 0) {
            return;
        }
        String details = "identity=\"" + printable(event.identity()) + "\" address=" + event.address() + " permission="
                + event.permission() + " operation=\"" + printable(event.operation()) + "\" count=" + count;
        if (event.reason() == null) {
            LOG.info("event=admin_call {}", details);
        } else {
            LOG.warn("event=rejected reason={} enforced={} {}", event.reason(), event.enforced(), details);
        }
    }

    private static String printable(String text) {
        return UNSAFE.replaceFrom(text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH)), '?');
    }
}
