/**
 * Runs custom conflict resolvers in isolation: on a bounded worker pool, never on an event loop, and with a time limit.
 * After any failure there is no result, and the values remain siblings.
 */
@NullMarked
package io.kvcluster.node.resolver;

import org.jspecify.annotations.NullMarked;
