/**
 * A minimal kubelet that runs pods as local processes. Each pod gets a loopback address, directories for its volumes,
 * probes, restarts with back-off and a log.
 *
 * <p>{@link io.kvcluster.local.kubelet.Kubelet} has one thread that owns all pod state and drives one {@code PodWorker}
 * per pod. Probes and log copying run on other threads. Known pods keep running while the API server is down.
 *
 * <p>The kubelet stops every process that it started, including those left by an earlier run that was killed. It never
 * signals any other process; see {@link io.kvcluster.local.kubelet.ProcessTable}.
 */
@NullMarked
package io.kvcluster.local.kubelet;

import org.jspecify.annotations.NullMarked;
