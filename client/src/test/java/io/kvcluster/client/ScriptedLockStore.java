package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** One key with a TTL, in virtual time. A script assigns a fault to each write. */
final class ScriptedLockStore implements LockStore {
    static final Duration TTL = Duration.ofSeconds(10);
    static final long LATENCY = TimeUnit.MILLISECONDS.toNanos(300);

    enum Fault {
        NONE,
        /** Applied at once, but the response is lost. */
        RESPONSE_LOST,
        /** Times out, and is applied only by {@link #deliverDelayed}. */
        DELAYED,
        /** Applied at once, but the process is paused for 9 s before it sees the response. */
        PAUSED,
        NO_LEADER,
        SIBLINGS,
        CLIENT_CLOSED
    }

    private record Timer(long atNanos, Runnable action) {}

    private final Queue<Fault> script = new ArrayDeque<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos));
    private Fault afterScript = Fault.NONE;
    private int failingReads;
    private long now;
    private long lastVersion;
    private String holder = "";
    private long expiresAt;
    private int writes;

    void script(Fault... faults) {
        script.addAll(List.of(faults));
    }

    void afterScript(Fault fault) {
        afterScript = fault;
    }

    void failReads(int count) {
        failingReads = count;
    }

    void at(double seconds, Runnable action) {
        timers.add(new Timer((long) (seconds * 1e9), action));
    }

    void deliverDelayed() {
        delayed.forEach(Runnable::run);
        delayed.clear();
    }

    /** Writes the key with the TTL; an empty name deletes it. */
    void set(String name) {
        holder = name;
        lastVersion++;
        expiresAt = now + TTL.toNanos();
    }

    /** "self", another name, or empty. */
    String holder() {
        return now < expiresAt ? holder : "";
    }

    long version() {
        return holder().isEmpty() ? 0 : lastVersion;
    }

    long nanosUntilExpiry() {
        return expiresAt - now;
    }

    double seconds() {
        return now / 1e9;
    }

    int writes() {
        return writes;
    }

    @Override
    public ByteString key() {
        return ByteString.copyFromUtf8("lock");
    }

    @Override
    public ByteString value() {
        return ByteString.copyFromUtf8("own");
    }

    @Override
    public ConditionalOutcome put(long ifVersion, long timeoutNanos) {
        return write(ifVersion, "self", timeoutNanos);
    }

    @Override
    public ConditionalOutcome delete(long ifVersion, long timeoutNanos) {
        return write(ifVersion, "", timeoutNanos);
    }

    private ConditionalOutcome write(long ifVersion, String name, long timeoutNanos) {
        writes++;
        Fault fault = script.isEmpty() ? afterScript : script.remove();
        ConditionalOutcome unknown = new ConditionalOutcome.Ended(new WriteOutcome.Unknown("TIMEOUT", "timed out"));
        return switch (fault) {
            case NONE -> after(LATENCY, apply(ifVersion, name));
            case PAUSED -> after(TimeUnit.SECONDS.toNanos(9), apply(ifVersion, name));
            case RESPONSE_LOST -> {
                apply(ifVersion, name);
                yield after(timeoutNanos, unknown);
            }
            case DELAYED -> {
                delayed.add(() -> apply(ifVersion, name));
                yield after(timeoutNanos, unknown);
            }
            case NO_LEADER -> after(timeoutNanos, refused("NO_LEADER", true));
            case SIBLINGS -> refused("NEEDS_LAST_WRITER_WINS", false);
            case CLIENT_CLOSED -> refused("CLIENT_CLOSED", false);
        };
    }

    private static ConditionalOutcome refused(String reason, boolean retryable) {
        return new ConditionalOutcome.Ended(new WriteOutcome.NotApplied(reason, "refused", retryable));
    }

    private ConditionalOutcome apply(long ifVersion, String name) {
        if (version() != ifVersion) {
            return new ConditionalOutcome.Mismatch(version());
        }
        set(name);
        return new ConditionalOutcome.Ended(
                new WriteOutcome.Applied(lastVersion, ByteString.EMPTY, new ServedBy("node", Level.STRONG, 2)));
    }

    @Override
    public Owner owner(long timeoutNanos) {
        if (failingReads > 0) {
            failingReads--;
            return after(timeoutNanos, new Owner.Unknown("NO_LEADER", "refused"));
        }
        return after(LATENCY, holder().equals("self") ? new Owner.Self(version()) : new Owner.NotSelf());
    }

    @Override
    public Optional<LockOutcome> awaitVacancy(long timeoutNanos) throws InterruptedException {
        long start = now;
        while (!holder().isEmpty() && !holder().equals("self") && now - start < timeoutNanos) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            sleep(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return Optional.empty();
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void sleep(long nanos) {
        long until = now + nanos;
        assertThat(until).as("virtual time").isLessThan(TimeUnit.HOURS.toNanos(1));
        while (!timers.isEmpty() && timers.element().atNanos() <= until) {
            Timer due = timers.remove();
            now = Math.max(now, due.atNanos());
            due.action().run();
        }
        now = until;
    }

    private <T> T after(long nanos, T result) {
        sleep(nanos);
        return result;
    }
}
