/**
 * The Java client of kvcluster. Start with {@link io.kvcluster.client.Kv}, whose methods take strings and throw if they
 * fail. For all options and operations, create a {@link io.kvcluster.client.KvClient} from a {@link
 * io.kvcluster.client.KvClientConfig}, and pass {@link io.kvcluster.client.RequestOptions} with each operation.
 *
 * <p>The client routes each request to a replica of its key and refreshes the ring when a response reports a newer
 * epoch. It retries a write only if the previous attempt is known to have had no effect. Each operation returns a
 * sealed {@link io.kvcluster.client.Outcome}; a write is applied, not applied, or unknown.
 *
 * <p>The public classes are thread-safe, and the records are immutable. Internally, a timer thread runs discovery and
 * retries, and Netty event loops run all I/O and complete the futures.
 */
@NullMarked
package io.kvcluster.client;

import org.jspecify.annotations.NullMarked;
