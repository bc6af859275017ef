/**
 * Installs and upgrades the CRDs, because {@code helm upgrade} does neither. If the operator lacks that permission, it
 * detects the fields that the installed KvCluster CRD lacks and omits them from the status.
 */
@NullMarked
package io.kvcluster.operator.definition;

import org.jspecify.annotations.NullMarked;
