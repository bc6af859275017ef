/**
 * Access to Kubernetes objects and pods. It runs kubectl, so that every authentication method works without a Kubernetes client
 * library. Local mode is reached over plain HTTP and needs no kubectl.
 */
@NullMarked
package io.kvcluster.client.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
