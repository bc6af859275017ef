package io.kvcluster.history;

import java.util.Locale;

/** The kinds of consistency violation in the history of one register. */
public enum Anomaly {
    /** A read returned a value that was never written. */
    VALUE_FROM_NOWHERE,
    /** A read completed before the put of its value was invoked. */
    READ_OF_THE_FUTURE,
    /** A read returned a value whose put was reported as not applied. */
    NOT_APPLIED_SEEN,
    /** A read returned a value that was overwritten before the read began. */
    STALE_READ,
    /** A read found no value after an acknowledged put, and no delete explains it. */
    LOST_WRITE,
    /** A read returned a value after a delete that certainly came after its put. */
    RESURRECTED_DELETE,
    /** A later read returned an older state than an earlier read. */
    NON_MONOTONIC_READ,
    /** The history requires the register to hold two values at the same time. */
    SPLIT_VALUE,
    /** No order of the operations explains their results. */
    NOT_LINEARIZABLE;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
