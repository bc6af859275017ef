package io.kvcluster.node.simulation;

import java.util.List;
import java.util.Optional;

/**
 * Checks levels below quorum, where versions define the order of writes regardless of real time. Because R + W > N in
 * every ring, a read must return every write acknowledged before it, or a newer version. The final read of all replicas
 * must also reflect writes acknowledged at any level.
 */
final class VersionOrderCheck implements KeyCheck {
    private final boolean noDataLost;

    VersionOrderCheck(boolean noDataLost) {
        this.noDataLost = noDataLost;
    }

    @Override
    public Optional<String> violation(List<SimOperation> operations) {
        Deletes deletes = new Deletes(operations);
        for (SimOperation read : operations) {
            if (!read.isSuccessfulRead() || !read.usesOverlappingQuorums()) {
                continue;
            }
            boolean everythingCounts = read.client.equals(Clients.LAST) && noDataLost;
            for (SimOperation write : operations) {
                boolean promised = write.acknowledged() && (write.usesOverlappingQuorums() || everythingCounts);
                if (promised && write.precedes(read) && deletes.seenBy(read) < write.version()) {
                    return Optional.of("key " + read.key + ": lost or resurrected: " + read.describe() + " although "
                            + write.describe() + " before");
                }
            }
        }
        return Optional.empty();
    }
}
