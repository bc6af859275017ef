/**
 * {@code kv backup} and {@code kv restore}. They create Kubernetes objects and follow their status; the operator does
 * the work.
 */
@NullMarked
package io.kvcluster.client.cli.backup;

import org.jspecify.annotations.NullMarked;
