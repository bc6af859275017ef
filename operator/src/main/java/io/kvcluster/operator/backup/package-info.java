/**
 * Drives KvBackups, backup schedules and retention. The nodes do the work; the operator never accesses an archive.
 *
 * <p>{@code BackupController} runs outside the operator framework, so that a missing KvBackup CRD or permission affects
 * nothing else. Once a second it gives each cluster's {@code ClusterBackups} the latest observation and the cached
 * KvBackups. The decisions are pure: {@code Attempt} for an unfinished backup, {@code Schedule}, {@code Retention}, and
 * {@code FinishedBackups}. {@code ClusterReconciler} copies the resulting {@code BackupReport} into the cluster's status.
 *
 * <p>Every call to a node is idempotent. After a restart, the operator continues from the statuses and loses only its
 * timeouts, which start again.
 */
@NullMarked
package io.kvcluster.operator.backup;

import org.jspecify.annotations.NullMarked;
