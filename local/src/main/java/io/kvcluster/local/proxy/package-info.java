/**
 * TCP forwarding from a localhost port to the ready pods of a Service, in place of kube-proxy. {@link
 * io.kvcluster.local.proxy.Forwarder} has one accept thread per port and two virtual threads per connection.
 */
@NullMarked
package io.kvcluster.local.proxy;

import org.jspecify.annotations.NullMarked;
