/**
 * Records operation histories and checks their consistency.
 *
 * <p>{@link io.kvcluster.history.HistoryRecorder} records the invocation and completion of each operation, on disk or
 * in memory. {@link io.kvcluster.history.HistoryChecker} validates its checks against the bundled known-good and
 * known-bad histories, then applies them. Histories and checks are immutable and thread-safe.
 *
 * <p>Written values must be unique per key. Each read then identifies its write, which makes checking fast.
 */
@NullMarked
package io.kvcluster.history;

import org.jspecify.annotations.NullMarked;
