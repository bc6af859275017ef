/**
 * {@code kv backup} and {@code kv restore}. They create Kubernetes objects and follow their status; the operator does
 * the work. They run kubectl, so that every authentication method works without a Kubernetes client library. Local mode
 * is reached over plain HTTP and needs no kubectl.
 */
@NullMarked
package io.kvcluster.client.cli.backup;

import org.jspecify.annotations.NullMarked;
