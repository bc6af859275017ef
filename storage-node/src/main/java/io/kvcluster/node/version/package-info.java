/**
 * Versions of a key and the rules that merge them. A hybrid logical clock ({@link io.kvcluster.node.version.HlcClock})
 * issues timestamps, a <em>dot</em> identifies one write, a <em>context</em> summarizes the dots that a record has
 * seen, and a {@link io.kvcluster.node.version.ConflictPolicy} merges records. All types except the clock are
 * immutable.
 *
 * <p>Sources: Kulkarni et al., Logical Physical Clocks (2014); Preguiça et al., Dotted Version Vectors (2010).
 */
@NullMarked
package io.kvcluster.node.version;

import org.jspecify.annotations.NullMarked;
