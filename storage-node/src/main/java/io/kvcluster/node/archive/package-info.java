/** The back ends of {@link io.kvcluster.node.seams.Archive}: a directory, and S3 in a subpackage. */
@NullMarked
package io.kvcluster.node.archive;

import org.jspecify.annotations.NullMarked;
