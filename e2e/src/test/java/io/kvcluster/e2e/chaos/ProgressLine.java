package io.kvcluster.e2e.chaos;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Prints the state of the run every few seconds. */
final class ProgressLine implements AutoCloseable {
    private static final int EVERY_SECONDS = 5;

    private final Populations clients;
    private final Duration length;
    private final long beginNanos = System.nanoTime();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private volatile String currentFault = "";
    private volatile String change = "";
    private long acknowledgedBefore;

    ProgressLine(Populations clients, Duration length) {
        this.clients = clients;
        this.length = length;
        timer.scheduleAtFixedRate(this::line, EVERY_SECONDS, EVERY_SECONDS, TimeUnit.SECONDS);
    }

    /** Sets the current fault, or an empty string for none. */
    void setFault(String fault) {
        currentFault = fault;
    }

    /** Sets the current change, or an empty string for none. */
    void change(String what) {
        change = what;
    }

    private void line() {
        long acknowledged = clients.acknowledged();
        if (acknowledged == acknowledgedBefore && currentFault.isEmpty()) {
            return; // the clients have stopped
        }
        print(String.format(
                "%4d ops/s, %d acknowledged, %d failed  %s",
                (acknowledged - acknowledgedBefore) / EVERY_SECONDS,
                acknowledged,
                clients.failed(),
                String.join(" | ", change, currentFault)));
        acknowledgedBefore = acknowledged;
    }

    void print(String what) {
        System.out.println(
                "chaos " + (System.nanoTime() - beginNanos) / 1_000_000_000 + "/" + length.toSeconds() + " s  " + what);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
