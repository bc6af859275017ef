/**
 * One-machine mode: a minimal Kubernetes cluster that runs pods as local processes.
 *
 * <p>{@link io.kvcluster.local.LocalCluster} starts the embedded API server with its controllers, the kubelet and the
 * operator. The API server and the operator can be stopped and restarted independently while the pods keep running. All
 * cluster state is stored in one state directory, which only one process can use at a time.
 */
@NullMarked
package io.kvcluster.local;

import org.jspecify.annotations.NullMarked;
