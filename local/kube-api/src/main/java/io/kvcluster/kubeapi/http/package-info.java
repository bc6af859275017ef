/**
 * The HTTP layer: routing, discovery, OpenAPI, watches and pod logs. {@link io.kvcluster.kubeapi.http.ApiServer}
 * handles each request on a virtual thread. No other package depends on the HTTP server.
 */
@NullMarked
package io.kvcluster.kubeapi.http;

import org.jspecify.annotations.NullMarked;
