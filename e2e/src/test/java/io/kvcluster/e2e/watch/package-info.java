/**
 * Watch consumers for scenarios and the chaos suite. Each one records {@link Received} events, and a {@link WatchCache} replays them.
 * {@link WatchChecker} validates the result. {@link WatchCheck} tests external programs.
 */
@NullMarked
package io.kvcluster.e2e.watch;

import org.jspecify.annotations.NullMarked;
