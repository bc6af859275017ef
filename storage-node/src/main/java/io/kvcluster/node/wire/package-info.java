/**
 * Converts between protobuf messages and commands or outcomes, and validates requests.
 *
 * <p>Client requests and requests forwarded between nodes use the same messages, so both share this code. All functions
 * are pure, with no I/O or threads. An invalid request throws {@link io.kvcluster.node.wire.InvalidRequestException}, which
 * names the field, the value and the rule. The transport layer catches it and sends the error response.
 */
@NullMarked
package io.kvcluster.node.wire;

import org.jspecify.annotations.NullMarked;
