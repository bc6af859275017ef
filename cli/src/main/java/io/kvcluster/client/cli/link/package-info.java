/**
 * {@code kv promote} and {@code kv unlink}. They edit one KvCluster and follow its status; the operator does the work.
 * They never contact the other cluster, which may be lost.
 */
@NullMarked
package io.kvcluster.client.cli.link;

import org.jspecify.annotations.NullMarked;
