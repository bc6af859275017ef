/**
 * The {@code KvCluster} custom resource as immutable Java records: the desired state ({@link
 * io.kvcluster.crd.KvClusterSpec}) and the observed state ({@link io.kvcluster.crd.KvClusterStatus}).
 *
 * <p>The annotations define the schema. {@code make crds} generates the CRD from them, and a test fails if the
 * committed CRD differs. {@link io.kvcluster.crd.SpecTable} lists valid and invalid specs that every validator must
 * treat alike.
 */
@NullMarked
package io.kvcluster.crd;

import org.jspecify.annotations.NullMarked;
