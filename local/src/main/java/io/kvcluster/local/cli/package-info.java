/**
 * The {@code kv local} command line: {@code up}, {@code down}, {@code status}, {@code kill} and {@code logs}.
 *
 * <p>{@link io.kvcluster.local.cli.LocalMain} is the entry point. {@code up} hosts the cluster in its own process. The
 * other commands run as separate processes and locate the cluster through the kubeconfig and process tables in the
 * state directory.
 */
@NullMarked
package io.kvcluster.local.cli;

import org.jspecify.annotations.NullMarked;
