package io.kvcluster.e2e.testbed;

import java.util.concurrent.locks.LockSupport;

/** Schedules delayed traffic and fixed request rates. */
public final class Pace {
    private Pace() {}

    /** Returns once {@link System#nanoTime} has reached this value. */
    public static void until(long nanos) {
        for (long left; (left = nanos - System.nanoTime()) > 0; ) {
            LockSupport.parkNanos(left);
        }
    }
}
