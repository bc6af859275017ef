package io.kvcluster.client.bulk;

import io.kvcluster.client.Level;
import io.kvcluster.ring.Ring;
import java.util.Optional;

/** The consistency level of commands that write many keys. */
public final class Levels {
    private Levels() {}

    /** Returns the cluster's default level, or quorum if the default is known to need no more than a majority. */
    public static Level atLeastQuorum(Optional<Ring> ring) {
        return ring.filter(Levels::quorumSuffices).isPresent() ? Level.QUORUM : Level.DEFAULT;
    }

    private static boolean quorumSuffices(Ring ring) {
        String level = ring.defaults().getConsistency();
        if (level.equalsIgnoreCase(Level.EVENTUAL.label())) {
            return ring.write(0) <= ring.majority(0);
        }
        return !level.equalsIgnoreCase(Level.ALL.label()) && !level.equalsIgnoreCase(Level.STRONG.label());
    }
}
