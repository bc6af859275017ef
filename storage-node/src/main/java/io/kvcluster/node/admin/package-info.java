/**
 * The operator-facing admin API and the repair API. The operator pushes rings and address hints, fetches the current
 * ring, and watches a status stream that reports at least once per second. The admin API is served on the peer port,
 * which is not exposed to clients. Handlers must not block transport threads.
 */
@NullMarked
package io.kvcluster.node.admin;

import org.jspecify.annotations.NullMarked;
