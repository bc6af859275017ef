/**
 * Installs and upgrades the KvCluster CRD, because Helm never upgrades CRDs. If the operator lacks that permission, it
 * detects the fields that the installed CRD lacks and omits them from the status.
 */
@NullMarked
package io.kvcluster.operator.definition;

import org.jspecify.annotations.NullMarked;
